// What the cluster can survive: the loss of a zone, and a rollback of its last update.
import { call, may } from "../api.js";
import { el } from "../dom.js";
import { time } from "../format.js";
import { risky } from "../forms.js";
import { nodeName } from "../nodes.js";
import { actions, badge, heading, note, table, warning, yesOrNo } from "../views.js";
import { fromServer, t } from "../words.js";

export function zones(report) {
  const names = (nodes) => nodes.map(nodeName).join(", ");
  const verdict = (zone) => [badge(zone.can_be_lost ? "good" : "bad", yesOrNo(zone.can_be_lost)), zone.risks.map((risk) => el("div", { class: "soft" }, fromServer(risk)))];
  const rows = report.zones.map((zone) => [zone.name || "-", names(zone.nodes), names(zone.voters), verdict(zone)]);
  if (!rows.length && !report.warning) return false;
  return [heading("Zones"), report.warning !== "" && warning(fromServer(report.warning)), rows.length > 0 && table(["Zone", "Nodes", "Voters", "Can be lost now"], rows)];
}

export function update({ finalized, finalizes_at, obstacle, new_keys, warnings = [] }) {
  const key = (row) => (row.advice ? [row.key, el("div", { class: "soft" }, fromServer(row.advice))] : row.key);
  const keys = new_keys.map((row) => [nodeName(row.node_id), row.plugin, key(row), row.location || row.source]);
  const toRemove = keys.length > 0 && [note("Remove these keys before a rollback:"), table(["Node", "Plug-in", "Key", "Source"], keys)];
  const risks = warnings.map((row) => warning(fromServer(`${nodeName(row.node_id)}: ${row.text}`)));
  if (finalized) return (toRemove || risks.length > 0) && [heading("Roll back"), risks, toRemove];
  const finalize = () => call("PUT", "/cluster/update/finalize");
  return [
    heading("The last update can still be rolled back"),
    obstacle ? warning(fromServer(obstacle)) : note("It is finalized automatically at {0}.", time(finalizes_at)),
    risks,
    toRemove,
    !obstacle && may("administer") && actions(risky("Finalize", t("Finalize the update? No node can return to the previous release afterwards."), finalize)),
  ];
}
