// What would happen to a message, what goes through which topic, and the tree.
import { get, may } from "/dashboard/api.js";
import { el } from "/dashboard/dom.js";
import { bytes } from "/dashboard/format.js";
import { button, field, form, qos } from "/dashboard/forms.js";
import { knownTopics, publishButton, suggestions } from "/dashboard/message.js";
import { nodeName } from "/dashboard/nodes.js";
import { verdict } from "/dashboard/pages/rules.js";
import { Tracer } from "/dashboard/tracer.js";
import { actions, badge, clientLink, heading, link, more, note, PAGE, short, table } from "/dashboard/views.js";
import { t } from "/dashboard/words.js";

const FEED = /^\$rmqtt\/feed\/\d+\//;
const DEEPEST = 12;
const traffic = new Tracer();
// asked once for each visit: the page is drawn often, for its counts
let known = null;
let explained = null;

function fate({ clientid, session, share, qos: level }) {
  if (FEED.test(clientid)) return t("queued for this bridge or node");
  if (!session) return t("forwarded to its node");
  const isFull = session.mqueue_len > 0 && session.mqueue_len >= session.max_mqueue;
  return [
    isFull ? badge("bad", t("its queue is full: a message is dropped")) : t(session.connected ? "delivered" : "queued until the client reconnects"),
    level > 0 && session.expiry_interval > 0 && "; " + t("persistent session"),
    share && "; " + t("if share group {0} selects this member", share),
  ];
}

function explanation({ asked, topic, access, receivers, has_more }) {
  const name = (id) => (FEED.test(id) ? link(id.replace(FEED, ""), "client", { id }) : clientLink(id));
  const rows = receivers.map((each) => [name(each.clientid), each.filter, nodeName(each.node_id), each.qos, fate(each)]);
  return [
    topic !== asked && el("p", {}, t("The topic is rewritten to {0}.", topic)),
    el("p", {}, verdict(access)),
    access.allowed && [table(["Subscriber", "Topic filter", "Node", "QoS", "Outcome"], rows, "No subscription matches."), more(has_more)],
  ];
}

function counts() {
  const some = (ids) => ids.map((id, i) => [i > 0 && ", ", clientLink(id)]);
  const row = (each) => [each.topic, some(each.publishers), some(each.receivers), each.published, (each.published * 1000) / traffic.millis, bytes(each.bytes), each.delivered, each.dropped];
  const heads = ["Topic", "Publishers (sample)", "Subscribers (sample)", "Published", "Messages/s", "Bytes", "Delivered", "Dropped"];
  return [
    heading("Traffic by topic"),
    traffic.id
      ? actions(button("Stop", () => traffic.stop()), badge("good", t("Counting on all nodes")))
      : form("Count", field("filter", "Topic filter", { value: "#", required: true, list: "known" }), ({ filter }) => traffic.start({ topic: filter, count: true })),
    traffic.gaps(),
    traffic.began ? table(heads, traffic.last.topics.slice(0, PAGE).map(row)) : note("This adds load on all nodes. It stops when you leave this page."),
    more(traffic.last.topics.length > PAGE),
  ];
}

function tree(entries, depth = 0) {
  const branches = Map.groupBy(entries, ({ levels }) => (depth < DEEPEST ? levels[depth] : levels.slice(depth).join("/")));
  return [...branches].map(([level, all]) => {
    const { below = [], here = [] } = Object.groupBy(all, ({ levels }) => (depth < DEEPEST && levels.length > depth + 1 ? "below" : "here"));
    const text = [short(level) || t("(empty)"), " ", el("span", { class: "soft" }, [...new Set(here.map((each) => each.mark))].join(", "))];
    return below.length ? el("details", {}, el("summary", {}, text), tree(below, depth + 1)) : el("div", {}, text);
  });
}

export async function topics() {
  const { topics: names, hasMore } = (known ??= await knownTopics());
  await traffic.fetch();
  const explain = async (entered) => {
    explained = null;
    explained = { asked: entered.topic, ...(await get("/topics/explain", entered)) };
  };
  const fields = [field("topic", "Topic", { required: true, list: "known" }), field("clientid", "From client", { required: true }), qos()];
  return [
    actions(publishButton(false)),
    heading("Explain message routing"),
    form("Explain", fields, explain),
    explained && explanation(explained),
    may("operate") && counts(),
    heading("Topic tree"),
    el("div", { class: "card tree", "data-key": "tree" }, names.length ? tree(names.map(([topic, mark]) => ({ levels: topic.split("/"), mark }))) : t("No entries.")),
    hasMore && note("The tree is truncated: more topics exist."),
    suggestions(names),
  ];
}
topics.seconds = 2;
topics.leave = () => {
  traffic.stop();
  known = explained = null;
};
