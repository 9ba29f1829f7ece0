// The in-flight and queued messages of a session, a work queue or a bridge. Listing them consumes nothing.
import { get } from "../api.js";
import { el } from "../dom.js";
import { bytes, duration, fromBase64 } from "../format.js";
import { actions, badge, clientLink, keyed, link, long, note, PAGE, payload, PAYLOAD_BYTES, table } from "../views.js";
import { t } from "../words.js";

const STATES = {
  awaiting_pubrel: () => t("Awaiting {0}", "PUBREL"),
  awaiting_pubcomp: () => t("Awaiting {0}", "PUBCOMP"),
  in_flight: () => t("In flight"),
  leased: () => t("Leased"),
  queued: () => t("Queued"),
};

export const backlogLink = (query) => link(t("Browse messages"), "backlog", query, { class: "button" });

function source({ id, queue, plugin, name }) {
  if (queue) return { path: `/queues/${encodeURIComponent(queue)}/messages`, owner: link(`${queue} · rmqtt-queue`, "queues") };
  if (plugin) return { path: `/bridges/${[plugin, name].map(encodeURIComponent).join("/")}/queue`, owner: link(`${name} · ${plugin}`, "bridges") };
  return { path: "/sessions/messages", owner: clientLink(id) };
}

function expiry({ expires_at, published_at, age_millis }) {
  // by the broker's clock, from which the browser's may differ
  const left = expires_at - published_at - age_millis;
  return expires_at === null ? null : left > 0 ? duration(left) : badge("amber", t("expired"));
}

function properties({ user_properties = [], ...others }) {
  const lines = [...Object.entries(others), ...user_properties].map((pair) => pair.join(": "));
  return lines.length ? el("div", { class: "code lines" }, long(lines.join("\n"))) : null;
}

const content = (item) => payload(item.encoding === "plain" ? new TextEncoder().encode(item.payload) : fromBase64(item.payload), item.bytes);

function row(item, place) {
  const state = [STATES[item.state](), item.packet_id !== null && el("div", { class: "soft" }, "#" + item.packet_id)];
  const rest = "topic" in item ? [duration(item.age_millis), expiry(item), bytes(item.bytes), properties(item.properties), content(item)] : [];
  return keyed(`${item.published_at} ${place}`, [el("div", {}, state), item.topic, item.qos, ...rest]);
}

export async function backlog({ cursor, ...subject }) {
  const { path, owner } = source(subject);
  const to = (text, next) => link(text, "backlog", { ...subject, cursor: next }, { class: "button", "data-key": text });
  const first = Boolean(cursor) && to(t("First page"));
  let page;
  try {
    page = await get(path, { clientid: subject.id, cursor, limit: PAGE, max_payload: PAYLOAD_BYTES });
  } catch (error) {
    if (error.status !== 404 && error.status !== 409) throw error;
    return [actions(owner, first), el("p", { class: "notice bad" }, error.message)];
  }
  return [
    actions(owner),
    note("Browsing does not consume messages."),
    table(["State", "Topic", "QoS", "Age", "Expires in", "Size", "Properties", "Payload"], page.items.map(row)),
    actions(first, page.next !== null && to(t("Next"), page.next)),
  ];
}
backlog.seconds = 5;
