// The page of the bridges: one card for each, with what can be done to it.
import { call, everywhere, get, may } from "../api.js";
import { el } from "../dom.js";
import { bytes, duration, number } from "../format.js";
import { button, risky, tell } from "../forms.js";
import { pagedList } from "../lists.js";
import { nodeName } from "../nodes.js";
import { backlogLink } from "./backlog.js";
import { addBridge, editBridge } from "./bridge-form.js";
import { kindOf } from "./bridge-kinds.js";
import { skipButton } from "./dead-letters.js";
import { addLink } from "./link-form.js";
import { actions, badge, link, list, loss, note } from "../views.js";
import { fromServer, t } from "../words.js";

const TONES = { connected: "good", down: "bad" };

// The accepting side of a link, a web-hook and a removed bridge have a queue, but no filters or latency.
const isAccepted = (row) => row.refused === undefined;

function buttons(row) {
  const path = "/bridges/" + row.plugin + "/" + encodeURIComponent(row.name);
  const turn = row.state === "paused" ? "Resume" : "Pause";
  const isRemoved = row.state === "removed";
  // The queue of a web-hook follows its rule.
  const isHook = row.plugin === "rmqtt-web-hook";
  const isEnabled = row.state !== "disabled" && !isRemoved && !isHook;
  const question = t("Purge the queue of {0}? {1} queued messages will never be delivered.", row.name, number(row.queue_messages));
  const deletion = t("Delete the bridge {0} on all nodes? {1} queued messages will not be delivered.", row.name, number(row.queue_messages));
  return actions(
    may("administer") && !isRemoved && Boolean(kindOf(row.plugin)) && button("Edit", () => editBridge(row, path)),
    isEnabled && button(turn, () => everywhere("PUT", path + "/" + turn.toLowerCase())),
    isEnabled && button("Test the connection", () => everywhere("PUT", path + "/test").then(() => tell(t("Connection test succeeded.")))),
    row.queue_messages > 0 && backlogLink({ plugin: row.plugin, name: row.name }),
    row.dead_letters > 0 && !isRemoved && link(t("Dead letters"), "letters", { plugin: row.plugin, name: row.name }, { class: "button" }),
    row.queue_messages > 0 && !isAccepted(row) && skipButton(path),
    may("administer") && row.queue_messages > 0 && risky("Purge the queue", question, () => call("DELETE", path + "/queue")),
    may("administer") && (isRemoved || !isHook) && risky("Delete", deletion, () => everywhere("DELETE", path)),
  );
}

function card(row) {
  const nodes = row.nodes.filter((node) => node.state !== "standby").map((node) => t("Node {0}", nodeName(node.node_id)));
  const isOut = !row.plugin.includes("ingress") || row.sent + row.queue_messages > 0;
  const oldest = row.queue_messages ? duration(1000 * row.queue_age_seconds) : null;
  const unrouted = row.unrouted === undefined ? {} : { "Received without a subscriber": loss(row.unrouted) };
  const queue = { "Queued messages": row.queue_messages, "Oldest message": oldest, Sent: row.sent ?? 0, Received: row.received ?? 0, Dropped: loss(row.dropped ?? 0), ...(row.dead_letters > 0 && { "Dead letters": loss(row.dead_letters) }), ...unrouted };
  return el(
    "article",
    { class: "card", "data-key": row.plugin + row.name },
    el("h2", {}, row.name, " ", row.state === "removed" ? badge("amber", t("not configured")) : badge(TONES[row.state] ?? "soft", t(row.state))),
    row.awaiting_subscribers > 0 && el("p", {}, t("Incoming messages wait until their subscribers return.")),
    el("p", { class: "soft" }, [row.plugin, row.server, ...nodes].filter(Boolean).join(" · ")),
    row.last_error && el("p", { class: row.state === "down" ? "bad" : "soft" }, `${t("Last error")}, ${row.last_error_at}: ${fromServer(row.last_error)}`),
    list("figures", isAccepted(row) ? queue : {
      ...(isOut && { "Queued messages": row.queue_messages, Bytes: bytes(row.queue_bytes), "Oldest message": oldest, Sent: row.sent }),
      ...((!isOut || row.received > 0) && { Received: row.received }),
      "Messages/s": row.messages_per_second,
      Latency: duration(row.latency_millis),
      Refused: loss(row.refused),
      "Dead letters": loss(row.dead_letters ?? 0),
      Dropped: loss(row.dropped),
      ...unrouted,
      "Filtered out": row.filtered,
      "Loops prevented": row.looped,
    }),
    may("operate") && buttons(row),
  );
}

export async function bridges() {
  const rows = await get("/bridges");
  return [
    may("administer") && actions(button("Add a bridge", addBridge, "main"), button("Add a link", addLink)),
    rows.length ? pagedList({ items: rows, text: (row) => [row.name, row.plugin, row.server, t(row.state === "removed" ? "not configured" : row.state)], render: (shown) => shown.map(card) }) : note("No bridge is running."),
  ];
}
bridges.seconds = 2;
