// The fields of a form, made from a description of the keys and from the further keys that have values.
import { call, everywhere } from "../api.js";
import { el } from "../dom.js";
import { area, choice, field, flag } from "../forms.js";
import { nodeOptions } from "../nodes.js";
import { fromServer, t } from "../words.js";

export const nodeChoice = (nodes, isCluster) => isCluster && choice(":node", "On node", [["", "All nodes"], ...nodeOptions(nodes)]);

// Changes a plug-in on the chosen node, or on all.
export function change(entered, nodes, isCluster, path, body) {
  const node = isCluster ? entered[":node"] : nodes[0];
  return node ? call("PUT", `/plugins/${node}/${path}`, body) : everywhere("PUT", `/plugins/all/${path}`, body);
}

function undescribed(key, value) {
  const type = Array.isArray(value) ? "list" : ({ boolean: "flag", number: "number" }[typeof value] ?? "text");
  return { key, name: key, description: "", type, secret: value === "***", defaults: [], options: [] };
}

export function control({ key, name, type, secret, options, text }) {
  if (secret) return field(key, name, { value: text, type: "password", autocomplete: "new-password" });
  if (type === "flag") return flag(key, name, text === "true");
  if (type === "list" || text.includes("\n")) return area(key, name, text, 3);
  if (options.length) return choice(key, name, [...new Set([text, ...options])], text);
  return field(key, name, { value: text, ...(type === "number" && { type, step: "any", required: text !== "" }) });
}

export function hint({ key, name, description, type }) {
  const texts = [fromServer(description), type === "list" && t("One per line.")];
  return el("p", { class: "hint soft" }, key !== name && el("code", {}, key), " ", texts.filter(Boolean).join(" "));
}

export function changes(settings, entered) {
  const changed = entered[":key"] ? { [entered[":key"]]: entered[":value"] } : {};
  for (const { key, type, text } of settings) {
    const now = type === "flag" ? String(key in entered) : entered[key];
    if (now !== text) changed[key] = { flag: now === "true", number: Number(now), list: now.split("\n").filter(Boolean), text: now }[type];
  }
  return changed;
}

// Adds the keys that have a value but no description, and gives each key the text of its field.
export function withValues(described, values) {
  const others = Object.keys(values).filter((key) => !described.some((each) => each.key === key));
  return [...described, ...others.map((key) => undescribed(key, values[key]))].map((each) => ({ ...each, text: [values[each.key] ?? each.defaults].flat().join("\n") }));
}

// As changes, but a field that was emptied removes its key.
export const edits = (settings, entered) => Object.fromEntries(Object.entries(changes(settings, entered)).map(([key, value]) => [key, entered[key] === "" ? null : value]));

export function folded(title, settings, ...more) {
  const entry = (each) => el("div", { class: "stack" }, control(each), hint(each));
  return el("details", {}, el("summary", {}, t(title)), el("div", { class: "fields" }, settings.map(entry)), more);
}
