// The dialog that adds or edits a bridge: the form of its table, with a connection test and a preview.
import { call, caller, everywhere, get } from "../api.js";
import { el } from "../dom.js";
import { ask, choice } from "../forms.js";
import { KAFKA, kindOf, KINDS, needed, pluginOf, SYSTEMS } from "./bridge-kinds.js";
import { previewBox } from "./bridge-preview.js";
import { listEverywhere, startEverywhere } from "./plugins.js";
import { tableFields } from "./table-fields.js";
import { declaredKeys, freePrefix, prefixed, tableNamed } from "./tables.js";
import { fromServer, t } from "../words.js";

const withoutRemoved = (keys) => Object.fromEntries(Object.entries(keys).filter(([, value]) => value !== null));
const onThisNode = (plugin) => ({ plugin, list: "bridges", nodes: [caller.node_id] });

// The fields for a kind, and a function that returns the keys that differ from the saved ones.
async function fieldsOf(kind, prefix, saved) {
  const plugin = pluginOf(kind);
  const declared = [...(await declaredKeys(onThisNode(plugin), prefix)), ...(kind.endsWith("kafka") ? KAFKA : [])];
  const fields = tableFields({ declared, saved, main: KINDS[kind]?.(), omitted: ["name", "enable"] });
  const changed = (entered) => ({ ...(!saved && { enable: true, name: entered.name.trim() }), ...fields.changed(entered) });
  return { kind, elements: fields.elements, changed, draft: (entered) => ({ plugin, bridge: withoutRemoved({ ...saved, ...changed(entered) }) }) };
}

function openDialog(title, elements, draft, save) {
  async function test(entered) {
    const { ok, message } = await call("POST", "/bridges/test", draft(entered));
    return el("span", { class: ok ? "good" : "bad" }, ok ? t("Connection test succeeded.") : t("Connection test failed: {0}", fromServer(message)));
  }
  ask(title, "Save", save, [elements, previewBox(draft)], { "Test the connection": test });
}

function label(kind) {
  if (kind === "republish") return t("Republish to a local topic");
  const system = kind.slice(kind.indexOf("-") + 1);
  return t(kind.startsWith("egress") ? "Send to {0} (egress)" : "Receive from {0} (ingress)", SYSTEMS[system] ?? system);
}

export async function addBridge() {
  const installed = (await get("/plugins/" + caller.node_id)).map((plugin) => kindOf(plugin.name)).filter(Boolean);
  const kinds = [...new Set([...Object.keys(KINDS).filter((kind) => installed.includes(kind)), ...installed])];
  if (!kinds.length) throw new Error(t("No bridge plug-in is installed."));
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
    const place = await listEverywhere(plugin, "bridges");
    const prefix = await freePrefix(place, place.nodes, bridge.name, written.has(id));
    written.add(id);
    await everywhere("PUT", `/plugins/all/${plugin}/config`, prefixed(prefix, bridge));
    await startEverywhere(plugin);
  }

  // if the keys of a kind cannot be loaded, the previous kind stays selected
  select.control.onchange = ({ target }) => turnTo(target.value).catch(() => (target.value = current.kind));
  await turnTo(kinds[0]);
  openDialog(t("Add a bridge"), [select, needed("name", "Name", "cloud"), body], (entered) => current.draft(entered), save);
}

// The name cannot be edited, because it identifies the bridge's queue.
export async function editBridge({ plugin, name }, path) {
  const { prefix, values } = await tableNamed(onThisNode(plugin), name, "default");
  const { elements, changed, draft } = await fieldsOf(kindOf(plugin), prefix, { ...values, name });
  openDialog(t("Edit {0}", name), elements, draft, (entered) => everywhere("PUT", path, changed(entered)));
}
