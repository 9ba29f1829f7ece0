// The versions of the cluster configuration.
import { everywhere, get } from "../api.js";
import { el } from "../dom.js";
import { time } from "../format.js";
import { risky } from "../forms.js";
import { keyed, long, table } from "../views.js";
import { t } from "../words.js";

const value = (text) => el("div", { class: "code" }, text === null ? t("not set") : long(text));

export async function history() {
  const rollBack = (version) =>
    risky("Roll back", t("Restore the values from before version {0} on all nodes?", version), () => everywhere("POST", `/config/history/${version}/rollback`));
  const rows = ({ version, ts, author, changes }) =>
    changes.map(({ key, before, after }, i) =>
      keyed(version + key, [String(version), time(ts), author, key, value(before), value(after), i === 0 && !key.startsWith("tokens/") && rollBack(version)]),
    );
  const heads = ["Version", "Time", "Author", "Key", "Before", "After", ""];
  return table(heads, (await get("/config/history")).flatMap(rows), "No changes yet. Only a Raft cluster has a history.");
}
history.seconds = 5;
