// One client: where it is, and why it does not get its messages.
import { call, get, may, withQuery } from "/dashboard/api.js";
import { el } from "/dashboard/dom.js";
import { duration, number, time } from "/dashboard/format.js";
import { ask, button, field, qos, risky } from "/dashboard/forms.js";
import { banFields } from "/dashboard/pages/access.js";
import { presence } from "/dashboard/pages/clients.js";
import { actions, excerpt, group, heading, link, list, long, missing, note, short, table, warning, yesOrNo } from "/dashboard/views.js";
import { t } from "/dashboard/words.js";

const VERSIONS = { 3: "3.1", 4: "3.1.1", 5: "5.0" };
const CAUSES = {
  "queue full": "The client is away or too slow, and its queue has reached max_mqueue_len or its share of the memory.",
  expired: "Messages have waited for longer than their lifetime, or than message_expiry_interval.",
  "too large": "Messages are larger than the Maximum Packet Size of its CONNECT.",
  refused: "An access rule or a plug-in has refused messages from it or to it.",
};

function buttons(clientid, session) {
  const name = short(clientid);
  const kick = () => call("DELETE", withQuery("/clients", { clientid }));
  const ban = (entered) => call("POST", "/bans", { kind: "clientid", value: clientid, ...entered });
  const subscribe = async (entered) => {
    const [answer] = Object.values(await call("POST", "/mqtt/subscribe", { clientid, topic: entered.filter, qos: Number(entered.qos) }));
    if (answer !== true) throw new Error(answer);
  };
  const fields = () => [field("filter", "Filter", { required: true }), qos()];
  return actions(
    link(t("Trace"), "trace", { clientid }, { class: "button" }),
    session && button("Subscribe", () => ask(t("Subscribe for {0}: access rules are not asked.", name), "Subscribe", subscribe, fields())),
    session && risky("Kick", t("Kick {0}? Its connection and its session end, and what waits for it is dropped.", name), kick),
    risky("Ban", t("Ban {0}? It is disconnected, and no node lets it in.", name), ban, banFields),
  );
}

const connection = (session) => ({
  State: presence(session),
  Since: session.connected ? session.connected_at : session.disconnected_at,
  ...(!session.connected && { Reason: session.disconnected_reason }),
  Node: session.node_id,
  Address: session.ip_address + ":" + session.port,
  Listener: session.listener,
  User: session.username,
  MQTT: VERSIONS[session.proto_ver],
  "Keep Alive": session.keepalive + " s",
});

const lifetime = (session) => ({
  Since: session.created_at,
  "Kept without connection": session.expiry_interval ? duration(1000 * session.expiry_interval) : t("no"),
  "Clean Start": yesOrNo(session.clean_start),
  Resumed: yesOrNo(session.session_present),
  Superuser: yesOrNo(session.superuser),
  Will: session.last_will && [long(session.last_will.topic), excerpt(session.last_will)],
});

const queue = (session) => ({
  "Messages that wait": t("{0} of {1}", number(session.mqueue_len), number(session.max_mqueue)),
  "Not acknowledged": session.connected ? t("{0} of {1}", session.inflight, session.max_inflight) : session.inflight,
});

function groups(session) {
  const isStuck = session.connected && session.mqueue_len > 0 && session.inflight >= session.max_inflight;
  return el(
    "div",
    { class: "grid" },
    group("Connection", list("facts", connection(session))),
    group("Session", list("facts", lifetime(session))),
    group("Queue", list("facts", queue(session)), isStuck && warning(t("It gets more when it acknowledges what it has."))),
  );
}

export async function client({ id: clientid }) {
  const paths = ["/clients", "/subscriptions", "/sessions/drops", "/sessions/errors"];
  const [found, filters, drops, errors] = await Promise.all(paths.map((path) => get(path, { clientid })));
  const session = found.find((row) => !row.error);
  const [lost] = drops.items;
  const reasons = Object.entries(lost?.reasons ?? {}).map(([reason, count]) => [t(reason), count, [t(CAUSES[reason] ?? "")]]);
  const canSteer = may("operate") && !clientid.startsWith("$rmqtt/");
  const end = (topic) => risky("Unsubscribe", t("Unsubscribe from {0}? The client is not told.", short(topic)), () => call("POST", "/mqtt/unsubscribe", { clientid, topic }));
  return [
    el("div", { class: "subject" }, el("b", {}, short(clientid)), canSteer && buttons(clientid, session)),
    session ? groups(session) : [missing(found), note("There is no session of this client.")],
    heading("Dropped"),
    table(["Reason", "Messages", "Cause"], reasons, "Nothing was dropped."),
    lost && note("The last one at {0}, of topic {1}.", time(lost.ts), lost.last_topic ?? "-"),
    heading("Subscriptions"),
    table(["Filter", "QoS", "Group", ""], filters.map((row) => [row.text, row.qos, row.share, canSteer && end(row.text)])),
    heading("Last errors"),
    table(["Time", "Error", "Times", "Node"], errors.items.map((row) => [time(row.ts), row.text, row.times, row.node_id])),
  ];
}
client.seconds = 3;
