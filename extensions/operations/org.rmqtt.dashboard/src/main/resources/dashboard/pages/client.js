// One client: where it is, and why it does not get its messages.
import { call, get, may, withQuery } from "../api.js";
import { el } from "../dom.js";
import { duration, number, time } from "../format.js";
import { ask, button, field, qos, risky } from "../forms.js";
import { pagedList, position } from "../lists.js";
import { nodeName } from "../nodes.js";
import { banFields, bansOf } from "./access.js";
import { backlogLink } from "./backlog.js";
import { presence } from "./clients.js";
import { throttleTable } from "./throttled.js";
import { actions, excerpt, group, heading, link, list, long, missing, note, short, table, warning, yesOrNo } from "../views.js";
import { fromServer, t } from "../words.js";

const VERSIONS = { 3: "3.1", 4: "3.1.1", 5: "5.0" };
const CAUSES = {
  "queue full": "The client is offline or too slow, and its queue reached max_mqueue_len or its memory quota.",
  expired: "Messages were queued for longer than their Message Expiry Interval or message_expiry_interval.",
  "too large": "Messages exceeded the Maximum Packet Size in the client's CONNECT.",
  refused: "An access rule or a plug-in rejected messages from or to this client.",
  "session expired": "The client was offline for longer than its session expiry.",
};

function buttons(clientid, session) {
  const name = short(clientid);
  const kick = () => call("DELETE", withQuery("/clients", { clientid }));
  const ban = (entered) => call("POST", "/bans", { kind: "clientid", value: clientid, ...entered });
  const subscribe = async (entered) => {
    const [answer] = Object.values(await call("POST", "/mqtt/subscribe", { clientid, topic: entered.filter, qos: Number(entered.qos) }));
    if (answer !== true) throw new Error(fromServer(answer));
  };
  const fields = () => [field("filter", "Topic filter", { required: true }), qos()];
  return actions(
    link(t("Trace"), "trace", { clientid }, { class: "button" }),
    session && button("Subscribe", () => ask(t("Subscribe on behalf of {0}. The access rules of this client apply.", name), "Subscribe", subscribe, fields())),
    session && risky("Kick", t("Kick {0}? It is disconnected, and its session and queued messages are deleted.", name), kick),
    risky("Ban", t("Ban {0}? It is disconnected, and all nodes refuse its connections.", name), ban, banFields),
  );
}

const connection = (session) => ({
  State: presence(session),
  Since: session.connected ? session.connected_at : session.disconnected_at,
  ...(!session.connected && { Reason: fromServer(session.disconnected_reason) }),
  Node: nodeName(session.node_id),
  Address: session.ip_address + ":" + session.port,
  Listener: session.listener,
  User: session.username,
  MQTT: VERSIONS[session.proto_ver],
  "Keep Alive": session.keepalive + " s",
});

const NEVER_EXPIRES = 0xffffffff;
const NO_LIMIT = 0x7fffffff;

function expiry(seconds) {
  if (seconds === NEVER_EXPIRES) return t("never");
  return seconds ? duration(1000 * seconds) : t("on disconnect");
}

const lifetime = (session) => ({
  Since: session.created_at,
  "Session expiry": expiry(session.expiry_interval),
  "Clean Start": yesOrNo(session.clean_start),
  "Session Present": yesOrNo(session.session_present),
  Superuser: yesOrNo(session.superuser),
  Will: session.last_will && [long(session.last_will.topic), excerpt(session.last_will)],
});

const queue = (session) => ({
  "Queued messages":
    session.max_mqueue === NO_LIMIT ? number(session.mqueue_len) : t("{0} of {1}", number(session.mqueue_len), number(session.max_mqueue)),
  "In flight": session.connected ? t("{0} of {1}", session.inflight, session.max_inflight) : session.inflight,
});

function groups(session) {
  const canBrowse = may(session.clientid.startsWith("$rmqtt/") ? "administer" : "operate");
  const isStuck = session.connected && session.mqueue_len > 0 && session.inflight >= session.max_inflight;
  return el(
    "div",
    { class: "grid" },
    group("Connection", list("facts", connection(session))),
    group("Session", list("facts", lifetime(session))),
    group(
      "Queue",
      list("facts", queue(session)),
      isStuck && warning(t("In-flight window is full ({0}/{1}): the client is not acknowledging.", session.inflight, session.max_inflight)),
      canBrowse && actions(backlogLink({ id: session.clientid })),
    ),
  );
}

export async function client({ id: clientid }) {
  const paths = ["/clients", "/subscriptions", "/sessions/drops", "/sessions/errors", "/throttled"];
  const { limit } = position();
  const load = (path) => get(path, { clientid, _limit: path === "/subscriptions" ? limit : null });
  const [found, filters, drops, errors, throttled] = await Promise.all(paths.map(load));
  const session = found.find((row) => !row.error);
  // each node that has held the session has its own record
  const [lost] = [...drops.items].sort((one, other) => other.ts - one.ts);
  const reasons = drops.items.flatMap((row) => row.causes.map(({ reason, count, key, ts }) => [t(reason), count || "?", [t(CAUSES[reason] ?? "")], [key], time(ts), nodeName(row.node_id)]));
  const canSteer = may("operate") && !clientid.startsWith("$rmqtt/");
  const end = (topic) => risky("Unsubscribe", t("Unsubscribe from {0}? The client is not notified.", short(topic)), () => call("POST", "/mqtt/unsubscribe", { clientid, topic }));
  return [
    el("div", { class: "subject" }, el("b", {}, short(clientid)), canSteer && buttons(clientid, session)),
    await bansOf(clientid, session),
    session ? groups(session) : [missing(found), note("This client has no session.")],
    throttled.items.length > 0 && [heading("Throttling"), throttleTable(throttled.items)],
    heading("Dropped"),
    table(["Reason", "Messages", "Cause", "Key", "Last dropped", "Node"], reasons, "No messages were dropped."),
    lost && note("Last dropped at {0}, on topic {1}.", time(lost.ts), lost.last_topic ?? "-"),
    heading("Subscriptions"),
    pagedList({
      items: filters,
      limit,
      text: (row) => [row.text],
      heads: ["Topic filter", "QoS", "Share group", ""],
      row: (row) => [row.text, row.qos, row.share, canSteer && end(row.text)],
    }),
    heading("Recent errors"),
    table(["Time", "Error", "Occurrences", "Node"], errors.items.map((row) => [time(row.ts), fromServer(row.text), row.times, nodeName(row.node_id)])),
  ];
}
client.seconds = 3;
