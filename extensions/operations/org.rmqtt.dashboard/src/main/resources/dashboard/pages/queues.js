// The work queues: one card for each, with its metrics and actions.
import { call, get, may } from "/dashboard/api.js";
import { el } from "/dashboard/dom.js";
import { bytes, duration, number } from "/dashboard/format.js";
import { risky } from "/dashboard/forms.js";
import { nodeName } from "/dashboard/nodes.js";
import { actions, badge, link, list, loss, note } from "/dashboard/views.js";
import { t } from "/dashboard/words.js";

const path = (row) => "/queues/" + encodeURIComponent(row.name);

function unconfigured(row) {
  const question = t("Delete the queue {0}? Its messages and dead letters will never be delivered.", row.name);
  return [
    el("h2", {}, row.name, " ", badge("amber", t("not configured"))),
    note("This queue is no longer in the configuration, but still collects messages."),
    may("administer") && actions(risky("Delete", question, () => call("DELETE", path(row)))),
  ];
}

function configured(row) {
  const question = t("Purge the queue of {0}? {1} queued messages will never be delivered.", row.name, number(row.messages));
  const isDispatched = row.dispatching_node !== null;
  const problem = !isDispatched ? t("no dispatching node") : row.full && t("queue full");
  return [
    el("h2", {}, row.name, " ", problem && badge("bad", problem)),
    el("p", { class: "soft" }, el("bdi", {}, row.topic_filter), isDispatched && " · " + t("Node {0}", nodeName(row.dispatching_node))),
    list("figures", {
      "Queued messages": isDispatched ? row.messages : null,
      Bytes: isDispatched ? bytes(row.bytes) : null,
      "Oldest message": row.messages ? duration(1000 * row.age_seconds) : null,
      Consumers: row.consumers,
      "In flight": row.in_flight,
      Acknowledged: row.acknowledged,
      Redeliveries: row.redelivered,
      Timeouts: row.timeouts,
      "Dead letters": loss(row.dead_letters),
      Dropped: loss(row.dropped),
    }),
    actions(
      may("operate") && row.dead_letters > 0 && link(t("Dead letters"), "letters", { queue: row.name }, { class: "button" }),
      may("administer") && row.messages > 0 && risky("Purge the queue", question, () => call("DELETE", path(row) + "/messages")),
    ),
  ];
}

const card = (row) => el("article", { class: "card", "data-key": row.name }, row.configured ? configured(row) : unconfigured(row));

export async function queues() {
  const rows = await get("/queues");
  return rows.length ? rows.map(card) : note("There are no work queues. The plug-in rmqtt-queue provides them.");
}
queues.seconds = 2;
