// Grants a link, and hands over the file for the site. The file has the only copy of the secret.
import { call } from "../api.js";
import { download, el } from "../dom.js";
import { area, ask, button, field, flag, tell } from "../forms.js";
import { actions, note, warning } from "../views.js";
import { fromServer, t } from "../words.js";

const lines = (text) => text.split("\n").map((line) => line.trim()).filter(Boolean);

async function grant(entered) {
  const { name, file, warnings } = await call("POST", "/links", {
    name: entered.name.trim(),
    in: lines(entered.in),
    out: lines(entered.out),
    prefix: entered.prefix.trim(),
    tenant: entered.tenant.trim(),
    server: entered.server.trim(),
    replace: Boolean(entered.replace),
  });
  const fileName = name + "-link.toml";
  tell(
    t("Save this file now: it has the link's secret, which is not shown again."),
    warnings.map((each) => warning(fromServer(each))),
    actions(button("Download", () => download(fileName, new Blob([file])), "main")),
    note("At the site, run:"),
    el("pre", { dir: "ltr" }, "rmqttd link join " + fileName),
    el("details", {}, el("summary", {}, fileName), el("pre", { dir: "ltr" }, file)),
  );
}

export const addLink = () =>
  ask(t("Let another RMQTT broker link to this one."), "Create", grant, [
    field("name", "Name", { required: true, maxlength: 64 }),
    area("in", "Topic filters that the site may send, one per line", "", 2),
    area("out", "Topic filters that the site may receive, one per line", "", 2),
    field("prefix", "Prefix of the site's topics here (optional)", { placeholder: "plants/7/" }),
    field("tenant", "Tenant (optional)"),
    field("server", "Address that the site dials (default: from the certificate)", { placeholder: "tls://hub.example.com:8883" }),
    flag("replace", "Replace the secret of an existing link"),
  ]);
