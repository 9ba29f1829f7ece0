// The rules of rmqtt-acl in their order. Edits go into a draft, because a saved order applies to connected clients at once.
import { parse, shadows, write } from "../acl.js";
import { call, everywhere, filled, get, may } from "../api.js";
import { el } from "../dom.js";
import { area, ask, button, choice, field, form } from "../forms.js";
import { pagedList } from "../lists.js";
import { lacking } from "./plugins.js";
import { actions, badge, group, keyed, note, table, warning } from "../views.js";
import { fromServer, t } from "../words.js";

const ACTIONS = { pubsub: "Publish and subscribe", publish: "Publish", subscribe: "Subscribe", connect: "Connect", all: "All actions" };
// the rules as they were loaded, and as they are edited; null without unsaved changes
let draft = null;

const isSame = (some, others) => JSON.stringify(some) === JSON.stringify(others);
const lines = (text) => text.split("\n").map((line) => line.trim()).filter(Boolean);
const load = async () => (await get("/acl")).rules ?? [];

export function verdict({ allowed, reason, session }) {
  const whom = session ? "Tested with the identity of the client's session." : "Tested with the identity entered here, without a password or token.";
  const result = el("b", { class: allowed ? "good" : "bad" }, t(allowed ? "Allowed" : "Denied"));
  return el("span", {}, result, `: ${fromServer(reason)}. `, el("span", { class: "soft" }, t(whom)));
}

function add(all, edit) {
  const fields = [
    el(
      "div",
      { class: "fields" },
      choice("permission", "Permission", [["allow", "Allow"], ["deny", "Deny"]]),
      choice("action", "Action", Object.entries(ACTIONS)),
      field("user", "User", { placeholder: t("any"), autocomplete: "off" }),
      field("clientid", "Client ID", { placeholder: t("any") }),
      field("ipaddr", "IP address or network", { placeholder: t("any") }),
      field("position", "Position", { type: "number", min: 1, max: all.length + 1, value: 1, required: true }),
    ),
    area("topics", "Topic filters, one per line", "", 3),
    el("p", { class: "hint soft" }, t("Leave empty for all topics. %c is the client ID, %u the user name.")),
    field("name", "Name (optional, shown in the log)"),
  ];
  const insert = ({ permission, action, topics, name, position, ...who }) =>
    edit(all.toSpliced(position - 1, 0, write({ permission, who: filled(who), action, topics: lines(topics), name })));
  ask(t("Add a rule"), "Add", insert, fields);
}

const editAsText = (all, edit) =>
  ask(t("Edit as text"), "OK", (entered) => edit(lines(entered.rules).map((line) => line.replace(/,$/, ""))), area("rules", "One rule per line, as in rmqtt-acl.toml", all.join("\n"), 12));

async function save() {
  if (!isSame(await load(), draft.base)) throw new Error(t("The rules have changed since you began editing. Discard your changes and edit again."));
  const { rules: wanted } = draft;
  await everywhere("PUT", "/acl", { rules: wanted }).catch((error) => {
    if (error.isPartial) draft = null;
    throw error;
  });
  draft = null;
}

function cells(rule, text, shadowedBy) {
  if (!rule) return ["", el("code", {}, text), "", "", ""];
  const code = (each) => el("div", { class: "code" }, each);
  const tables = (_, each) => (each instanceof Map ? Object.fromEntries(each) : each);
  const who = [...rule.who].map(([key, value]) => code(`${key} = ${JSON.stringify(value, tables)}`));
  const topics = rule.topics?.map(({ filter, isLiteral }) => code(isLiteral ? `eq = ${JSON.stringify(filter)}` : filter));
  return [
    badge(rule.allows ? "good" : "bad", t(rule.allows ? "Allow" : "Deny")),
    who.length ? who : t("All clients"),
    t(ACTIONS[rule.action]),
    rule.action === "connect" ? "" : (topics ?? t("All topics")),
    [rule.name, shadowedBy.length > 0 && el("div", { class: "amber" }, t("Never matches: shadowed by rule {0}.", shadowedBy.join(", ")))],
  ];
}

function buttons(all, i, edit) {
  const move = (text, to) => {
    const swap = () => edit(all.with(i, all[to]).with(to, all[i]));
    return Object.assign(button(text, swap), { disabled: !(to in all) });
  };
  return actions(move("Move up", i - 1), move("Move down", i + 1), button("Delete", () => edit(all.toSpliced(i, 1)), "bad"));
}

export async function rules() {
  const [saved, without] = await Promise.all([load(), lacking("rmqtt-acl")]);
  const canChange = may("administer");
  const all = (canChange && draft?.rules) || saved;
  const edit = (changed) => {
    const base = draft?.base ?? saved;
    draft = isSame(changed, base) ? null : { base, rules: changed };
  };
  const parsed = all.map(parse);
  const render = (indexes) => {
    const shadowed = shadows(parsed, (i) => indexes.includes(i));
    const row = (i) => keyed(all[i], [String(i + 1), ...cells(parsed[i], all[i], shadowed[i]), canChange && buttons(all, i, edit)]);
    return table(["#", "Permission", "Clients", "Action", "Topics", "Notes", ""], indexes.map(row), "There are no rules, so every request is denied.");
  };
  const question = [
    field("clientid", "Client ID", { required: true }),
    choice("action", "Action", [["publish", "Publish"], ["subscribe", "Subscribe"]]),
    field("topic", "Topic", { required: true }),
    field("username", "User", { placeholder: t("from its session") }),
    field("ipaddr", "Address", { placeholder: t("from its session") }),
  ];
  return [
    without,
    group("Test the saved rules", form("Test", question, (entered) => call("POST", "/acl/check", filled(entered)).then(verdict))),
    note("The first rule that matches decides. If no rule matches, the request is denied."),
    canChange && draft && warning(t("You have unsaved changes. Saving applies them to all nodes and to connected clients.")),
    canChange &&
      actions(
        button("Add a rule", () => add(all, edit)),
        button("Edit as text", () => editAsText(all, edit)),
        draft && [button("Save", save, "main"), button("Discard", () => (draft = null))],
      ),
    pagedList({ items: [...all.keys()], text: (i) => [all[i]], render }),
  ];
}
