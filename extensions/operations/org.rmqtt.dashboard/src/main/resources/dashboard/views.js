// What pages are made of. Heads and labels are translated here; cells are shown as they come.
import { withQuery } from "./api.js";
import { el } from "./dom.js";
import { bytes, fromBase64, number, readable } from "./format.js";
import { nodeDetails, nodeName } from "./nodes.js";
import { fromServer, t } from "./words.js";

const SHORT = 90;
const TITLED = 24;
export const PAGE = 50;
export const PAYLOAD_BYTES = 4096;

export const link = (text, page, query, attributes) => el("a", { href: withQuery("#" + page, query), ...attributes }, text);
export const short = (text) => (text.length > SHORT ? text.slice(0, SHORT) + "…" : text);
export const clientLink = (id) => (id ? link(short(id), "client", { id }, { class: "id", title: id.length > TITLED && id }) : "-");
export const nodeCell = (id) => el("div", { class: "node" }, nodeName(id), nodeDetails(id).map((part) => el("div", { class: "soft" }, part)));
export const heading = (text, ...values) => el("h2", {}, t(text, ...values));
export const note = (text, ...values) => el("p", { class: "soft" }, t(text, ...values));
export const warning = (text) => el("p", { class: "notice" }, text);
export const badge = (tone, text) => el("span", { class: "badge " + tone }, text);
export const loss = (count) => el("span", { class: count > 0 && "bad" }, number(count));
export const actions = (...buttons) => el("div", { class: "actions" }, buttons);
export const more = (isSo) => isSo && note("More results exist. Narrow your search.");
export const yesOrNo = (isSo) => t(isSo ? "yes" : "no");

const why = ({ error }) => ": " + short(fromServer(error));

// The nodes that are missing in an answer.
export const missing = (rows) => rows.filter((row) => row.error).map((row) => warning(t("No data from node {0}", nodeName(row.node_id)) + why(row)));

// A long text opens on demand.
export const long = (text) => (text.length > SHORT ? el("details", {}, el("summary", {}, short(text)), el("pre", {}, text)) : text);

export function payload(data, size = data.length) {
  const part = data.subarray(0, PAYLOAD_BYTES);
  return el("div", { class: "code" }, long(readable(part) + (size > part.length ? ` … (${bytes(size)})` : "")));
}

// The scope read gets a message without its payload.
export const excerpt = (message) =>
  message.payload === undefined ? el("span", { class: "soft" }, t("Payloads require the scope operate.")) : payload(fromBase64(message.payload), message.bytes);

const shown = (value) => (typeof value === "number" ? number(value) : typeof value === "string" ? long(value) : (value ?? "-"));

const isBrief = (value) => String(value?.textContent ?? value).length < 20;
const isTime = (value) => typeof value === "string" && /^\d{4}-\d\d-\d\d [\d:.]+$/.test(value);
const fit = (value) => (isTime(value) ? "time" : isBrief(value) && "brief");

// A row that is known by something else than its first cell.
export const keyed = (key, cells) => Object.assign(cells, { key });

// A head is a text, empty above buttons, or { text, order, href } of a column that sorts.
export function table(heads, rows, empty = "No entries.") {
  if (!rows.length) return el("p", { class: "card soft" }, t(empty));
  const names = heads.map((head) => t(head.text ?? head));
  const kinds = heads.map((head, column) => (!head ? "end" : rows.some((row) => typeof row[column] === "number") ? "number" : null));
  const title = (head, name) => (head.href ? el("a", { href: head.href }, name) : name || el("span", { class: "unseen" }, t("Actions")));
  const top = heads.map((head, i) => el("th", { scope: "col", class: kinds[i], "aria-sort": head.order }, title(head, names[i])));
  const line = (row) =>
    el(
      "tr",
      { "data-key": row.key ?? row[0]?.textContent ?? row[0] },
      names.map((name, i) => el("td", { class: kinds[i] ?? fit(row[i]), "data-label": name }, i < row.length && shown(row[i]))),
    );
  return el("table", { "data-key": names.join() }, el("thead", {}, el("tr", {}, top)), el("tbody", {}, rows.map(line)));
}

// Names with their values: "facts" below each other, "cards" and "figures" side by side.
export const list = (kind, values) =>
  el("dl", { class: kind }, Object.entries(values).map(([name, value]) => el("div", {}, el("dt", {}, t(name)), el("dd", {}, shown(value)))));

export const group = (title, ...content) => el("section", { class: "card" }, heading(title), content);
