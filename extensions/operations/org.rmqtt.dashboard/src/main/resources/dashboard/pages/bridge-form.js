// The dialog that adds or edits a bridge: its main fields, and the other keys of its plug-in folded away.
import { call, caller, everywhere, get } from "/dashboard/api.js";
import { el } from "/dashboard/dom.js";
import { area, ask, choice } from "/dashboard/forms.js";
import { nodeName } from "/dashboard/nodes.js";
import { KAFKA, KINDS, needed, pluginOf, PRESETS, SYSTEMS } from "/dashboard/pages/bridge-kinds.js";
import { previewBox } from "/dashboard/pages/bridge-preview.js";
import { answering, startEverywhere } from "/dashboard/pages/plugins.js";
import { edits, folded, withValues } from "/dashboard/pages/settings.js";
import { fromServer, t } from "/dashboard/words.js";

const CREDENTIAL = /username$|password$|token$|^auth\.|cert|client_key|tls|ssl|sasl|security/;

const below = (prefix, values) => Object.entries(values).filter(([key]) => key.startsWith(prefix)).map(([key, value]) => [key.slice(prefix.length), value]);
const withoutRemoved = (keys) => Object.fromEntries(Object.entries(keys).filter(([, value]) => value !== null));
const oneLine = (value) => String(value).replaceAll("\n", " ");
export const kindOf = (plugin) => Object.keys(KINDS).find((kind) => pluginOf(kind) === plugin);

function otherKeys(text, prefix = "") {
  const pair = (line) => {
    const at = line.indexOf("=");
    if (at < 1) throw new Error(t("Expected key = value, but found: {0}", line));
    return [prefix + line.slice(0, at).trim(), line.slice(at + 1).trim().replace(/^"(.*)"$/, "$1")];
  };
  return Object.fromEntries(text.split("\n").filter((line) => line.trim()).map(pair));
}

// A main field with the saved value in place of its suggestion.
function prefilled(label, saved) {
  const { name } = label.control;
  const lines = name.endsWith(".") ? below(name, saved).map(([key, value]) => `${key} = ${oneLine(value)}`) : [saved[name] ?? []].flat();
  const text = lines.join("\n");
  if (text.includes("\n")) return area(name, label.firstChild.textContent, text, 3);
  const { options } = label.control;
  if (options && ![...options].some((option) => option.value === text)) options.add(new Option(text || t("not set"), text));
  Object.assign(label.control, { value: text, required: label.control.required && text !== "" });
  return label;
}

// The keys that a changed main field sets, or with null removes.
function keysOf(name, text, before, saved) {
  if (!name.endsWith(".")) return { [name]: text ? (Array.isArray(saved[name]) ? text.split("\n").filter(Boolean) : text) : null };
  const [old, now] = [before, text].map((each) => otherKeys(each, name));
  return Object.fromEntries(Object.keys({ ...old, ...now }).filter((key) => old[key] !== now[key]).map((key) => [key, now[key] ?? null]));
}

// The fields for a kind, and a function that returns the keys that differ from the saved ones.
async function fieldsOf(kind, prefix = "bridges.0.", saved = {}) {
  const isNew = !saved.name;
  const plugin = pluginOf(kind);
  const main = KINDS[kind]().map((label) => (isNew ? label : prefilled(label, saved)));
  const initial = main.map(({ control }) => [control.name, isNew ? "" : control.value.trim()]);
  const isMain = (key) => ["name", "enable"].includes(key) || initial.some(([name]) => (name.endsWith(".") ? key.startsWith(name) : key === name));
  const all = Object.fromEntries((await get(`/plugins/${caller.node_id}/${plugin}/settings`)).map((each) => [each.key, each]));
  const described = [...below(prefix, all).map(([key, each]) => ({ ...each, key })), ...(kind.endsWith("kafka") ? KAFKA : [])];
  const settings = withValues(described, saved)
    .filter(({ key }) => !isMain(key) && (key in saved || !/^entries\.[1-9]/.test(key)))
    .map((each) => ({ ...each, name: each.key }));
  const shown = settings.map((each) => ({ ...each, text: (isNew && PRESETS[kind]?.[each.key]) || each.text }));
  const elements = [
    ...main,
    folded("Authentication and TLS", shown.filter(({ key }) => CREDENTIAL.test(key))),
    folded("Advanced", shown.filter(({ key }) => !CREDENTIAL.test(key)), area(":others", "Other keys, one key = value per line", "", 2)),
  ];
  const changed = (entered) =>
    Object.assign(
      isNew ? { enable: true, name: entered.name.trim() } : {},
      ...initial.filter(([name, text]) => entered[name].trim() !== text).map(([name, text]) => keysOf(name, entered[name].trim(), text, saved)),
      edits(settings, entered),
      otherKeys(entered[":others"]),
    );
  return { kind, elements, changed, draft: (entered) => ({ plugin, bridge: withoutRemoved({ ...saved, ...changed(entered) }) }) };
}

function openDialog(title, elements, draft, save) {
  async function test(entered) {
    const { ok, message } = await call("POST", "/bridges/test", draft(entered));
    return el("span", { class: ok ? "good" : "bad" }, ok ? t("Connection test succeeded.") : t("Connection test failed: {0}", fromServer(message)));
  }
  ask(title, "Save", save, [elements, previewBox(draft)], { "Test the connection": test });
}

// The index of a new [[bridges]] table: after those of every node. A bridge that this dialog has already written keeps its index.
async function freeIndex(plugin, name, isRetry) {
  const nodes = answering(await get("/plugins")).filter((row) => row.plugins.some((each) => each.name === plugin));
  const files = await Promise.all(nodes.map((row) => get(`/plugins/${row.node}/${plugin}/config`)));
  const keys = files.flatMap(Object.entries).filter(([key]) => /^bridges\.\d+\./.test(key));
  const indexOf = ([key]) => Number(key.split(".")[1]);
  const namesake = keys.find(([key, value]) => /^bridges\.\d+\.name$/.test(key) && value === name);
  if (namesake && !isRetry) throw new Error(t("A bridge named {0} already exists in {1}.", name, plugin));
  return namesake ? indexOf(namesake) : Math.max(-1, ...keys.map(indexOf)) + 1;
}

export async function addBridge() {
  const installed = (await get("/plugins/" + caller.node_id)).map((plugin) => plugin.name);
  const kinds = Object.keys(KINDS).filter((kind) => installed.includes(pluginOf(kind)));
  if (!kinds.length) throw new Error(t("No bridge plug-in is installed."));
  const label = (kind) =>
    kind === "republish" ? t("Republish to a local topic") : t(kind.startsWith("egress") ? "Send to {0} (egress)" : "Receive from {0} (ingress)", SYSTEMS[kind.split("-")[1]]);
  const select = choice(":kind", "Kind", kinds.map((kind) => [kind, label(kind)]));
  const body = el("div", { class: "stack" });
  const written = new Set();
  let current = null;

  async function turnTo(kind) {
    const fields = await fieldsOf(kind);
    if (select.control.value !== kind) return;
    body.replaceChildren(...fields.elements);
    current = fields;
  }

  async function save(entered) {
    const { plugin, bridge } = current.draft(entered);
    const id = plugin + "/" + bridge.name;
    const index = await freeIndex(plugin, bridge.name, written.has(id));
    written.add(id);
    await everywhere("PUT", `/plugins/all/${plugin}/config`, Object.fromEntries(Object.entries(bridge).map(([key, value]) => [`bridges.${index}.${key}`, value])));
    await startEverywhere(plugin);
  }

  // if the keys of a kind cannot be loaded, the previous kind stays selected
  select.control.onchange = ({ target }) => turnTo(target.value).catch(() => (target.value = current.kind));
  await turnTo(kinds[0]);
  openDialog(t("Add a bridge"), [select, needed("name", "Name", "cloud"), body], (entered) => current.draft(entered), save);
}

// The name cannot be edited, because it identifies the bridge's queue.
export async function editBridge({ plugin, name }, path) {
  const values = await get(`/plugins/${caller.node_id}/${plugin}/config`);
  const prefix = Object.keys(values).flatMap((key) => key.match(/^bridges\.\d+\./) ?? []).find((each) => String(values[each + "name"] ?? "default") === name);
  if (!prefix) throw new Error(t("No data from node {0}", nodeName(caller.node_id)));
  const { elements, changed, draft } = await fieldsOf(kindOf(plugin), prefix, { ...Object.fromEntries(below(prefix, values)), name });
  openDialog(t("Edit {0}", name), elements, draft, (entered) => everywhere("PUT", path, changed(entered)));
}
