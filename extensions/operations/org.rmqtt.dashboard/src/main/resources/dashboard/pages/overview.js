// The sums of all nodes, their past, and their machines.
import { get } from "../api.js";
import { chart, rate } from "../charts.js";
import { el } from "../dom.js";
import { bytes, duration, number } from "../format.js";
import { openDoors } from "./listeners.js";
import { actions, badge, heading, link, list, nodeCell, table } from "../views.js";
import { t } from "../words.js";

const RANGES = [
  { minutes: 10, step: 5, text: "10 minutes" },
  { minutes: 60, step: 30, text: "1 hour" },
  { minutes: 1440, step: 600, text: "24 hours" },
];

const dropped = (sample) => Object.entries(sample).reduce((all, [name, count]) => all + (name.startsWith("messages.dropped.") ? count : 0), 0);

function machine(id, node) {
  if (!node) return [nodeCell(id), badge("bad", t("unreachable"))];
  const heap = t("{0} of {1}", bytes(node.heap_used), bytes(node.heap_max));
  return [nodeCell(id), badge("good", t("running")), node.version, node.boottime, node.connections, node.load1, heap, bytes(node.memory_free), bytes(node.disk_free)];
}

export async function overview(query) {
  const { minutes, step } = RANGES.find((range) => range.minutes === Number(query.minutes)) ?? RANGES[0];
  const past = (kind, names) => get(`/${kind}/history`, { minutes, merge_window: step, names });
  const [sum, nodes, counters, gauges, doors] = await Promise.all([
    get("/stats/sum"),
    get("/nodes"),
    past("metrics", "messages.publish,messages.delivered,messages.dropped."),
    past("stats", "connections.count,delivery.latency,heap.used"),
    get("/listeners"),
  ]);
  const count = (name, page, filter) => link(number(sum.stats[name + ".count"]), page, filter);
  const range = (each) => link(t(each.text), "overview", { minutes: each.minutes }, { class: "button", "aria-current": each.minutes === minutes && "true" });
  return [
    openDoors(doors),
    list("cards", {
      Connections: count("connections", "clients", { connected: true }),
      Sessions: count("sessions", "clients"),
      Subscriptions: count("subscriptions", "subscriptions"),
      "Queued messages": count("message_queues", "clients", { sort: "mqueue_len", descending: true }),
      "Retained messages": count("retaineds", "retained"),
      "Delayed messages": count("delayed_publishs", "delayed"),
    }),
    actions(RANGES.map(range)),
    el(
      "div",
      { class: "grid" },
      chart("Messages in/s", counters, step, rate((sample) => sample["messages.publish"])),
      chart("Messages out/s", counters, step, rate((sample) => sample["messages.delivered"])),
      chart("Messages dropped/s", counters, step, rate(dropped)),
      chart("Connections", gauges, step, (sample) => sample["connections.count"]),
      chart("p99 latency", gauges, step, (sample) => sample["delivery.latency.p99_us"] / 1000, duration),
      chart("Heap used", gauges, step, (sample) => sample["heap.used"] / 2 ** 20, (value) => number(value) + " MB"),
    ),
    heading("Nodes"),
    table(
      ["Node", "State", "Version", "Since", "Connections", "Load average", "Heap used", "Memory free", "Disk free"],
      Object.keys(sum.nodes).map((id) => machine(id, nodes.find((node) => node.node_id === Number(id)))),
    ),
  ];
}
overview.seconds = 5;
