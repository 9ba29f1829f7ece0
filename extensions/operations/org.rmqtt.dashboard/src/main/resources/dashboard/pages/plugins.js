// A row for each plug-in, a column for each node.
import { everywhere, get, may } from "../api.js";
import { el } from "../dom.js";
import { number } from "../format.js";
import { ask, button } from "../forms.js";
import { nodeName, nodeNames } from "../nodes.js";
import { jars } from "./jars.js";
import { configure } from "./plugin-form.js";
import { change, nodeChoice } from "./settings.js";
import { actions, badge, long, missing, table, warning } from "../views.js";
import { fromServer, t } from "../words.js";

const WITHOUT_KEYS = ["rmqtt-counter", "rmqtt-session-storage-redis"];
const TONES = { ACTIVE: "good", BUILT_IN: "good", STOPPED: "soft" };

export const answering = (rows) => rows.filter((row) => Array.isArray(row.plugins));

export const inactiveNodes = async (name) =>
  answering(await get("/plugins")).filter((row) => !row.plugins.some((each) => each.name === name && each.active)).map((row) => row.node);

// A list of tables on all nodes that have the plug-in, as tables.js takes it.
export async function listEverywhere(plugin, list) {
  const nodes = answering(await get("/plugins")).filter((row) => row.plugins.some((each) => each.name === plugin));
  return { plugin, list, nodes: nodes.map((row) => row.node), isCluster: true };
}

// A line about the nodes on which a plug-in does not run.
export async function lacking(name) {
  const nodes = await inactiveNodes(name);
  return nodes.length > 0 && warning(t("{0} is not running on node {1}. Add it to plugins.default_startups.", name, nodeNames(nodes)));
}

// Starts a plug-in unless it runs on all nodes.
export async function startEverywhere(name) {
  if ((await inactiveNodes(name)).length) await everywhere("PUT", `/plugins/all/${name}/load`);
}

function buttons(name, places, isCluster) {
  const where = (...states) => places.filter((place) => states.includes(place.state)).map((place) => place.node);
  const turn = (verb, question, path, nodes) => {
    const act = (entered) => change(entered, nodes, isCluster, `${name}/${path}`);
    return nodes.length > 0 && button(verb, () => ask(question, verb, act, nodeChoice(nodes, isCluster)));
  };
  const there = where("ACTIVE", "STOPPED", "FAILED");
  const untilRestart = isCluster ? "Start {0}? If you choose one node, it runs until that node restarts." : "Start {0}? It runs until the node restarts.";
  // a security plug-in starts again after a restart
  const start = /^rmqtt-(auth-.*|acl|ban|tenants)$/.test(name) ? "Start {0}?" : untilRestart;
  const stop = name === "rmqtt-session-storage" ? "Stop {0}? Acknowledged messages are then in memory only, and a restart loses them." : "Stop {0}? Clients stay connected.";
  return actions(
    turn("Start", [t(start, name), name.startsWith("rmqtt-auth-") && t("Connected clients that it does not accept are disconnected.")].filter(Boolean).join(" "), "load", where("STOPPED")),
    name !== "rmqtt-http-api" && turn("Stop", t(stop, name), "unload", where("ACTIVE", "FAILED")),
    there.length > 0 && !WITHOUT_KEYS.includes(name) && button("Configure", () => configure(name, there, isCluster)),
  );
}

// The errors and slow calls since the node started.
const faults = (place) => [
  place.errors > 0 && el("div", { class: "bad" }, t("Errors: {0}", number(place.errors))),
  place.errors > 0 && el("div", { class: "soft" }, `${place.last_error_at} ${place.last_error}`),
  place.slow_calls > 0 && el("div", { class: "bad" }, t("Slow calls: {0}", number(place.slow_calls))),
];

export async function plugins() {
  const [rows, deployed] = await Promise.all([get("/plugins"), may("administer") && jars()]);
  const all = answering(rows).flatMap((row) => row.plugins.map((plugin) => ({ node: row.node, ...plugin })));
  const detail = (place) => place.state !== "STOPPED" && el("div", { class: "soft" }, long(fromServer(place.descr)));
  const cell = (place) => place && [badge(TONES[place.state] ?? "bad", t(place.state)), detail(place), ...faults(place)];
  const line = ([name, places]) => [
    name,
    ...rows.map((row) => cell(places.find((place) => place.node === row.node))),
    [...new Set(places.map((place) => place.version))].join(", "),
    may("administer") && !name.endsWith(".jar") && buttons(name, places, rows.length > 1),
  ];
  const isInUse = ([, places]) => places.some((place) => place.state !== "STOPPED");
  const byName = [...Map.groupBy(all, (plugin) => plugin.name)].sort((a, b) => isInUse(b) - isInUse(a));
  return [
    missing(rows.map((row) => ({ node_id: row.node, error: !Array.isArray(row.plugins) && row.plugins }))),
    table(["Plug-in", ...rows.map((row) => t("Node {0}", nodeName(row.node))), "Version", ""], byName.map(line)),
    deployed,
  ];
}
plugins.seconds = 5;
