// Who may use the API, and what they have changed.
import { call, get, withQuery } from "../api.js";
import { el } from "../dom.js";
import { time } from "../format.js";
import { choice, field, form, risky, tell } from "../forms.js";
import { pagedList } from "../lists.js";
import { nodeName } from "../nodes.js";
import { badge, group, missing } from "../views.js";
import { t } from "../words.js";

export const SCOPES = [
  ["read", "read: view only, without payloads"],
  ["operate", "operate: also kick, ban, publish, trace"],
  ["administer", "administer: full access"],
];

async function create(entered) {
  const made = await call("POST", "/tokens", entered);
  tell(t("Copy this token now: it is not shown again."), el("pre", {}, made.token), missing(made.errors));
}

async function revoke(name) {
  const { errors } = await call("DELETE", withQuery("/tokens", { name }));
  if (errors.length) tell(t("Unreachable nodes accept this token until the revocation reaches them."), missing(errors));
}

export async function tokens() {
  const end = (name) => risky("Revoke", t("Revoke {0}? Requests with this token will be rejected.", name), () => revoke(name));
  const items = await get("/tokens");
  const row = (each) => [each.name, each.scope, time(each.since), each.until && time(each.until), end(each.name)];
  const fields = [field("name", "Name", { required: true }), choice("scope", "Scope", SCOPES), field("duration", "Duration (30m, 7d, forever)", { value: "90d", required: true })];
  return [
    group("Create a token for all nodes", form("Create", fields, create)),
    pagedList({ items, text: (each) => [each.name, each.scope], heads: ["Name", "Scope", "Since", "Until", ""], row }),
  ];
}

export async function audit() {
  const { items, errors } = await get("/audit");
  const text = (each) => [each.token, each.address, each.request, each.about];
  const row = (each) => [time(each.ts), each.token || null, each.address, nodeName(each.node_id), each.request, each.about, badge(each.status < 300 ? "good" : "bad", each.status)];
  return [missing(errors), pagedList({ items, text, heads: ["Time", "Name", "Address", "Node", "Request", "Detail", "Status"], row })];
}
