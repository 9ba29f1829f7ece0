// The pages that say who may do what: users, rules, bans.
import { call, everywhere, get } from "/dashboard/api.js";
import { ask, button, change, el, table } from "/dashboard/dom.js";
import { t } from "/dashboard/words.js";

const LIMIT = 200;

const field = (word, attributes = {}) => el("label", {}, t(word), el("input", { name: word, ...attributes }));
const choice = (word, values) => el("label", {}, t(word), el("select", { name: word }, values.map((value) => el("option", { value }, t(value)))));
const more = (rows) => (rows.length >= LIMIT ? el("p", { class: "soft" }, t("more there")) : null);

// What the action gives, or why it fails, stands below the fields, which keep what was typed.
function form(word, fields, action) {
  const result = el("output");
  const submit = async (event) => {
    event.preventDefault();
    try {
      result.replaceChildren((await action(Object.fromEntries(new FormData(event.target)))) || "");
    } catch (error) {
      result.replaceChildren(el("span", { class: "bad" }, error.message));
    }
  };
  return el("form", { class: "row fields", onsubmit: submit }, fields, el("button", { class: "main" }, t(word)), result);
}

const search = (page, query) =>
  form("search", [field("part", { value: query.get("part") })], ({ part }) => {
    location.hash = page + "?part=" + encodeURIComponent(part);
  });

// A line for each node on which a plug-in does not run.
async function lacking(plugin, word) {
  const rows = (await get("/plugins")).filter((row) => Array.isArray(row.plugins) && !row.plugins.some((each) => each.name === plugin && each.active));
  return rows.map((row) => el("p", { class: "amber" }, t("node") + " " + row.node + ": " + t(word)));
}

export async function users(again, query) {
  const [rows, without] = await Promise.all([get("/users", { _limit: LIMIT, _like_username: query.get("part") }), lacking("rmqtt-auth-file", "no password file")]);
  const save = ({ username, password }) => everywhere("PUT", "/users", { username, password }).then(again);
  const remove = async (name) => (await ask(t("really") + ": " + t("remove") + " " + name + "?")) && change(() => everywhere("DELETE", "/users?username=" + encodeURIComponent(name)), again);
  return el(
    "section",
    {},
    without,
    search("users", query),
    table(["username", "hash", ""], rows.map((row) => [row.username, row.algorithm, button("remove", () => remove(row.username), "bad")])),
    more(rows),
    el("h3", {}, t("set a password")),
    form("save", [field("username", { required: true, autocomplete: "off" }), field("password", { type: "password", required: true, autocomplete: "new-password" })], save),
  );
}

export async function rules() {
  const [config, without] = await Promise.all([get("/acl"), lacking("rmqtt-acl", "no rules")]);
  const listed = (all) => table(["#", "rule"], all.map((rule, i) => [i + 1, el("code", {}, rule)]));
  const list = el("div", {}, listed(config.rules || []));
  const check = async (entered) => {
    const answer = await call("POST", "/acl/check", Object.fromEntries(Object.entries(entered).filter(([, value]) => value)));
    const word = el("b", { class: answer.allowed ? "good" : "bad" }, t(answer.allowed ? "allowed" : "denied"));
    return el("span", {}, word, ": " + answer.reason + ". ", el("span", { class: "soft" }, t(answer.session ? "as it logged in" : "as it is described")));
  };
  const save = async (entered) => {
    await everywhere("PUT", "/acl", { rules: entered.rules.split("\n").map((line) => line.trim().replace(/,$/, "")).filter(Boolean) });
    list.replaceChildren(listed((await get("/acl")).rules));
    return el("span", { class: "good" }, t("saved"));
  };
  return el(
    "section",
    {},
    without,
    el("h3", {}, t("may it")),
    form("check", [field("clientid", { required: true }), choice("action", ["publish", "subscribe"]), field("topic", { required: true }), field("username", { placeholder: t("of its session") }), field("ipaddr", { placeholder: t("of its session") })], check),
    el("h3", {}, t("first hit")),
    list,
    el("h3", {}, t("edit rules")),
    form("save", [el("textarea", { name: "rules", rows: 8, spellcheck: "false", "aria-label": t("rules") }, (config.rules || []).join("\n"))], save),
  );
}

export async function bans(again, query) {
  const rows = await get("/bans", { _limit: LIMIT, _like_value: query.get("part") });
  const lift = (row) => change(() => call("DELETE", "/bans?kind=" + row.kind + "&value=" + encodeURIComponent(row.value)), again);
  return el(
    "section",
    {},
    search("bans", query),
    table(["kind", "value", "until", "reason", ""], rows.map((row) => [t(row.kind), row.value, row.until || t("forever"), row.reason, button("lift", () => lift(row))])),
    more(rows),
    el("h3", {}, t("new ban")),
    form("ban", [choice("kind", ["clientid", "username", "ipaddr"]), field("value", { required: true }), field("duration", { value: "1h", required: true }), field("reason")], (ban) => call("POST", "/bans", ban).then(again)),
  );
}

// The listeners at which anybody may publish, from the rows of /listeners.
export const openDoors = (rows) => rows.flatMap((row) => (row.listeners || []).filter((each) => each.warning).map((each) => el("p", { class: "amber" }, t("node") + " " + row.node_id + ": " + each.warning)));
