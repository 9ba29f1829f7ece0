// Who may use the API, and what they have changed.
import { call, caller, get, withQuery } from "../api.js";
import { el } from "../dom.js";
import { time } from "../format.js";
import { choice, field, form, risky, search, tell } from "../forms.js";
import { nodeName } from "../nodes.js";
import { badge, heading, missing, PAGE, pager, table, warning } from "../views.js";
import { t } from "../words.js";

export const SCOPES = [
  ["read", "read: view only"],
  ["operate", "operate: also kick, ban, publish, trace"],
  ["administer", "administer: full access"],
];

async function create(entered) {
  const made = await call("POST", "/tokens", entered);
  tell(t("Copy this token now: it is not shown again."), el("pre", {}, made.token), missing(made.errors));
}

async function revoke(name) {
  const { errors } = await call("DELETE", withQuery("/tokens", { name }));
  if (errors.length) tell(t("Unreachable nodes accept this token until the revocation reaches them."), missing(errors));
}

export async function tokens() {
  if (!caller.name) return warning(t("The API requires no authentication and accepts local requests only. To use tokens, create an account first."));
  const end = (name) => risky("Revoke", t("Revoke {0}? Requests with this token will be rejected.", name), () => revoke(name));
  const rows = (await get("/tokens")).map((each) => [each.name, each.scope, time(each.since), each.until && time(each.until), end(each.name)]);
  const fields = [field("name", "Name", { required: true }), choice("scope", "Scope", SCOPES), field("duration", "Duration (30m, 7d, forever)", { value: "90d", required: true })];
  return [table(["Name", "Scope", "Since", "Until", ""], rows), heading("Create a token for all nodes"), form("Create", fields, create)];
}

export async function audit(query) {
  const { items, errors } = await get("/audit", { limit: 1000 });
  const found = items.filter((each) => [each.token, each.address, each.request, each.about].join(" ").includes(query.part ?? ""));
  const rest = found.slice(query.offset);
  const row = (each) => [time(each.ts), each.token || null, each.address, nodeName(each.node_id), each.request, each.about, badge(each.status < 300 ? "good" : "bad", each.status)];
  return [
    search("audit", query, field("part", "Contains", { value: query.part })),
    missing(errors),
    pager("audit", query, Math.min(PAGE, rest.length), rest.length > PAGE, found.length),
    table(["Time", "Name", "Address", "Node", "Request", "Detail", "Status"], rest.slice(0, PAGE).map(row)),
  ];
}
