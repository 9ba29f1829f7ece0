// Is it well, what is being lost, and whose is it.
import { get } from "../api.js";
import { duration, time } from "../format.js";
import { pagedList, position } from "../lists.js";
import { nodeName } from "../nodes.js";
import { badge, clientLink, heading, keyed, link, missing, short } from "../views.js";
import { fromServer, t } from "../words.js";

const IN_STRIP = 3;
const PAGES = { listeners: "listeners", certificate: "listeners", plugin: "plugins", security: "plugins", bridge: "bridges", queue: "queues", node: "cluster", cluster: "cluster", update: "cluster", copies: "stored", space: "space" };

const about = (alarm, text = fromServer(alarm.text)) =>
  alarm.kind === "drops" && alarm.subject ? link(text, "client", { id: alarm.subject }) : link(text, PAGES[alarm.kind] ?? "alarms");

// The line above each page.
export async function strip() {
  const { node_count, errors, now } = await get("/alarms", { limit: 1 });
  const different = [...new Map(now.map((alarm) => [alarm.text, alarm])).values()];
  const up = node_count === 1 ? t("The node is up") : t("{0} of {1} nodes up", node_count - errors.length, node_count);
  return [
    badge(errors.length ? "bad" : "good", link(up, "cluster")),
    different.slice(0, IN_STRIP).map((alarm) => badge("amber", about(alarm, short(fromServer(alarm.text))))),
    different.length > IN_STRIP && link(t("and {0} more", different.length - IN_STRIP), "alarms"),
    !now.length && !errors.length && badge("good", link(t("No alarms"), "alarms")),
  ];
}

export async function alarms() {
  const [pastLimit, dropsLimit] = ["past", "drops"].map((name) => position(name).limit);
  const [{ now, past, errors }, drops] = await Promise.all([get("/alarms", { limit: pastLimit }), get("/sessions/drops", { limit: dropsLimit })]);
  const text = (alarm) => [fromServer(alarm.text), nodeName(alarm.node_id)];
  const heads = ["Alarm", "Node", "Since", "Duration", ""];
  const help = (alarm) => link(t("What to do"), "remedy", { kind: alarm.kind });
  const row = (alarm) => keyed(alarm.kind + alarm.since, [about(alarm), nodeName(alarm.node_id), time(alarm.since), duration((alarm.until ?? Date.now()) - alarm.since), help(alarm)]);
  const loser = (each) => [clientLink(each.clientid), each.total || "?", each.causes.map(({ reason }) => t(reason)).join(", "), each.last_topic, time(each.ts)];
  return [
    missing(errors),
    pagedList({ name: "now", items: now, text, heads, row, empty: "No alarms" }),
    heading("Dropped messages by client"),
    pagedList({
      name: "drops",
      items: drops.items,
      limit: dropsLimit,
      text: (each) => [each.clientid, each.last_topic],
      heads: ["Client", "Dropped", "Reason", "Last topic", "Last dropped"],
      row: loser,
      empty: "No messages were dropped.",
    }),
    heading("Cleared alarms"),
    pagedList({ name: "past", items: past, limit: pastLimit, text, heads, row }),
  ];
}
alarms.seconds = 5;
