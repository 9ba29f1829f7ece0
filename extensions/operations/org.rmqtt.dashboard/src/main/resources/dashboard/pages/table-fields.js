// The fields for one table of a list, generated from the keys that its plug-in declares.
import { area } from "../forms.js";
import { control, edits, folded, hint, withValues } from "./settings.js";
import { t } from "../words.js";

const CREDENTIAL = /username$|password$|token$|^auth\.|cert|client_key|tls|ssl|sasl|security/;

export const below = (prefix, values) =>
  Object.entries(values).filter(([key]) => key.startsWith(prefix)).map(([key, value]) => [key.slice(prefix.length), value]);
const oneLine = (value) => String(value).replaceAll("\n", " ");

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

function prominent(setting) {
  const label = control(setting);
  label.control.required = setting.type !== "flag" && (setting.key === "name" || Boolean(setting.required && !setting.text));
  return [label, hint(setting)];
}

// Returns the elements, and a function that turns what was entered into the keys that differ from the saved ones.
//   declared  the rows of /settings for this table, without the table's prefix
//   saved     the table's values; null for a new table
//   main      hand-made fields that replace the generated short form
//   presets   values that a new table gets instead of the defaults
//   omitted   keys that the caller handles
export function tableFields({ declared, saved, main, presets = {}, omitted = [] }) {
  const values = saved ?? {};
  const custom = (main ?? []).map((label) => (saved ? prefilled(label, saved) : label));
  const initial = custom.map((label) => [label.control.name, saved ? label.control.value.trim() : ""]);
  const isCustom = (key) => initial.some(([name]) => (name.endsWith(".") ? key.startsWith(name) : key === name));
  // of a nested list, only the first table and those with values
  const settings = withValues(declared, values)
    .filter(({ key }) => !omitted.includes(key) && !isCustom(key) && (key in values || !/\.[1-9]\d*\./.test(key)))
    .map((each) => ({ ...each, name: each.key }));
  const shown = settings.map((each) => ({ ...each, text: (!saved && presets[each.key]) || each.text }));
  // if a plug-in marks no key as required, those without a default stand in
  const isEssential = declared.some((each) => each.required) ? (each) => each.required : (each) => !each.defaults.length;
  const isShort = (each) => !main && (isEssential(each) || ["name", "enable"].includes(each.key));
  const rest = shown.filter((each) => !isShort(each));
  const credentials = rest.filter(({ key }) => CREDENTIAL.test(key));
  const elements = [
    ...custom,
    ...shown.filter(isShort).sort((a, b) => (b.key === "name") - (a.key === "name")).flatMap(prominent),
    ...(credentials.length ? [folded("Authentication and TLS", credentials)] : []),
    folded("Advanced", rest.filter((each) => !credentials.includes(each)), area(":others", "Other keys, one key = value per line", "", 2)),
  ];
  const changed = (entered) =>
    Object.assign(
      {},
      ...initial.filter(([name, text]) => entered[name].trim() !== text).map(([name, text]) => keysOf(name, entered[name].trim(), text, values)),
      edits(settings, entered),
      otherKeys(entered[":others"]),
    );
  return { elements, changed };
}
