// The dialog that adds, edits or deletes a listener, on one node or on all.
import { call, get } from "../api.js";
import { el } from "../dom.js";
import { ask, choice, field } from "../forms.js";
import { nodeName, nodeNames } from "../nodes.js";
import { control, edits, folded, nodeChoice, withValues } from "./settings.js";
import { t } from "../words.js";

const KINDS = ["tcp", "tls", "ws", "wss", "quic"];
const MAIN = { addr: "Address", allow_anonymous: "Allow clients without a user name", enable: "Enabled" };
const FILES = { cert: "Certificate file", key: "Key file" };

// The limits are those of the shipped rmqtt.toml; with the defaults of their keys, queued messages would expire after five minutes.
const PRESETS = {
  addr: "",
  enable: true,
  allow_anonymous: false,
  max_inflight: 64,
  max_mqueue_len: 100000,
  message_expiry_interval: "0",
  message_retry_interval: "0",
  session_expiry_interval: "14d",
};

const pathOf = (node, name) => `/nodes/${node}/listeners/${encodeURIComponent(name)}`;
const isPlain = (kind) => ["tcp", "ws"].includes(kind);

// A preset would override the value from listener.defaults.
function presetsFor(described) {
  const isInherited = (key) => described.some((each) => each.key === key && each.inherited);
  return Object.fromEntries(Object.entries(PRESETS).filter(([key]) => !isInherited(key)));
}

function fieldsOf(kind, described, values) {
  const settings = withValues(described, values);
  const labelled = (labels) => Object.entries(labels).map(([key, name]) => control({ ...settings.find((each) => each.key === key), name }));
  const [address, ...flags] = labelled(MAIN);
  Object.assign(address.control, { required: true, placeholder: "0.0.0.0:1884" });
  const files = el("div", { hidden: isPlain(kind) }, el("div", { class: "stack" }, labelled(FILES)));
  return { settings, files, elements: [address, files, flags, folded("Advanced", settings.filter(({ key }) => !(key in MAIN || key in FILES)))] };
}

async function save(nodes, name, keys, method = "PUT") {
  const results = await Promise.allSettled(nodes.map((node) => call(method, pathOf(node, name), keys)));
  const outcome = ({ reason }, i) => `${t("Node {0}", nodeName(nodes[i]))}: ${reason?.message ?? t("Saved.")}`;
  if (results.some(({ reason }) => reason)) throw new Error(results.map(outcome).join("\n"));
}

const chosen = (rows, entered) => rows.filter((row) => !entered[":node"] || entered[":node"] === String(row.node_id));
const ids = (rows) => rows.map((row) => row.node_id);
const has = (row, name) => row.listeners?.some((each) => each.name === name);

// The nodes that may have a listener, and a choice among them that starts at the given one.
function ownersOf(rows, node, name) {
  const owners = rows.filter((row) => row.error || has(row, name));
  const where = nodeChoice(ids(owners), owners.length > 1);
  if (where) where.control.value = node;
  return { owners, where };
}

// All take the rows of /listeners.
export async function addListener(rows) {
  const described = await get("/listeners/settings");
  const presets = presetsFor(described);
  const { settings, files, elements } = fieldsOf(KINDS[0], described, presets);
  const kind = choice(":kind", "Kind", KINDS);
  kind.control.onchange = ({ target }) => void (files.hidden = isPlain(target.value));
  function add(entered) {
    const name = `${entered[":kind"]}.${entered[":name"].trim()}`;
    const taken = chosen(rows, entered).filter((row) => has(row, name));
    if (taken.length) throw new Error(t("{0} already exists on node {1}.", name, nodeNames(ids(taken))));
    return save(ids(chosen(rows, entered)), name, { ...presets, ...edits(settings, entered) });
  }
  ask(t("Add a listener"), "Save", add, [nodeChoice(ids(rows), rows.length > 1), kind, field(":name", "Name", { required: true, placeholder: "internal" }), elements]);
}

export async function editListener(rows, { node, name, kind }) {
  const { settings, elements } = fieldsOf(kind, await get("/listeners/settings"), await get(pathOf(node, name)));
  const { owners, where } = ownersOf(rows, node, name);
  ask(t("Edit {0}", name), "Save", (entered) => save(ids(chosen(owners, entered)), name, edits(settings, entered)), [where, elements]);
}

export function deleteListener(rows, { node, name }) {
  const { owners, where } = ownersOf(rows, node, name);
  ask(t("Delete the listener {0}?", name), "Delete", (entered) => save(ids(chosen(owners, entered)), name, undefined, "DELETE"), where);
}
