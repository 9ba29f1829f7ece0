// The work queues: one card for each, with its metrics and actions.
import { call, get, may } from "../api.js";
import { el } from "../dom.js";
import { bytes, duration, number } from "../format.js";
import { button, risky } from "../forms.js";
import { pagedList } from "../lists.js";
import { nodeName } from "../nodes.js";
import { backlogLink } from "./backlog.js";
import { skipButton } from "./dead-letters.js";
import { listEverywhere, startEverywhere } from "./plugins.js";
import { addTable, deleteTable, editTable, tableNamed } from "./tables.js";
import { actions, badge, link, list, loss, note } from "../views.js";
import { t } from "../words.js";

const PLUGIN = "rmqtt-queue";
const path = (row) => "/queues/" + encodeURIComponent(row.name);
const deletion = (row) => t("Delete the queue {0}? Its messages and dead letters will never be delivered.", row.name);

const add = async () => addTable(await listEverywhere(PLUGIN, "queues"), () => startEverywhere(PLUGIN), t("Add a queue"));

async function withTable(row, action) {
  const place = await listEverywhere(PLUGIN, "queues");
  return action(place, await tableNamed(place, row.name));
}

// The answer is 409 until every node has applied the change. If that takes too long, the card shows the queue as not configured.
async function deleteMessages(row) {
  for (let attempt = 0; attempt < 20; attempt++) {
    try {
      return await call("DELETE", path(row));
    } catch (error) {
      if (error.status === 404) return;
      if (error.status !== 409) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, 250));
  }
}

const remove = (row) => withTable(row, (place, table) => deleteTable(place, table, () => deleteMessages(row), deletion(row)));

function unconfigured(row) {
  return [
    el("h2", {}, row.name, " ", badge("amber", t("not configured"))),
    note("This queue is no longer in the configuration, but still has messages."),
    may("operate") && actions(backlogLink({ queue: row.name }), may("administer") && risky("Delete", deletion(row), () => call("DELETE", path(row)))),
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
      may("administer") && button("Edit", () => withTable(row, editTable)),
      may("operate") && row.messages > 0 && backlogLink({ queue: row.name }),
      may("operate") && row.dead_letters > 0 && link(t("Dead letters"), "letters", { queue: row.name }, { class: "button" }),
      may("operate") && row.messages > 0 && skipButton(path(row)),
      may("administer") && row.messages > 0 && risky("Purge the queue", question, () => call("DELETE", path(row) + "/messages")),
      may("administer") && button("Delete", () => remove(row), "bad"),
    ),
  ];
}

const card = (row) => el("article", { class: "card", "data-key": row.name }, row.configured ? configured(row) : unconfigured(row));

export async function queues() {
  const rows = await get("/queues");
  return [
    may("administer") && actions(button("Add a queue", add, "main")),
    rows.length
      ? pagedList({ items: rows, text: (row) => [row.name, row.topic_filter], render: (shown) => shown.map(card) })
      : note("There are no work queues. The plug-in rmqtt-queue provides them."),
  ];
}
queues.seconds = 2;
