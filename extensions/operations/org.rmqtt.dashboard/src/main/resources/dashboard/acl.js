// Reads and writes the rules of rmqtt-acl, and finds those that can never match. It follows RuleBook and TopicRule of the broker.
import { contains } from "./network.js";

const TOKEN = /"(?:[^"\\]|\\.)*"|'[^']*'|[\w+-]+|\S/g;
const PLACEHOLDER = /%[A-Za-z]|\$\{/;
const WHO_KEY = /^((user|clientid)(\.(eq|prefix|re))?|password|superuser|ipaddr|protocol|attr\..+)$/;
const ACTIONS = {
  connect: ["connect"],
  publish: ["publish"],
  subscribe: ["subscribe"],
  pubsub: ["publish", "subscribe"],
  all: ["connect", "publish", "subscribe"],
};

// One inline TOML value. A table becomes a Map with dotted keys. Throws at anything else.
function toml(text) {
  const tokens = text.match(TOKEN).reverse();
  const skip = (token) => tokens.at(-1) === token && tokens.pop();
  const scalar = (token) => (token[0] === "'" ? token.slice(1, -1) : JSON.parse(token));
  function items(close, read) {
    const all = [];
    while (!skip(close)) {
      all.push(read());
      if (!skip(",") && tokens.at(-1) !== close) throw new SyntaxError(text);
    }
    return all;
  }
  function pairs() {
    const parts = [];
    do parts.push(/^["']/.test(tokens.at(-1)) ? scalar(tokens.pop()) : tokens.pop());
    while (skip("."));
    if (!skip("=")) throw new SyntaxError(text);
    const [key, inner] = [parts.join("."), value()];
    return inner instanceof Map ? [...inner].map(([name, each]) => [`${key}.${name}`, each]) : [[key, inner]];
  }
  const value = () => (skip("[") ? items("]", value) : skip("{") ? new Map(items("}", pairs).flat()) : scalar(tokens.pop()));
  const result = value();
  if (tokens.length) throw new SyntaxError(text);
  return result;
}

// The parts of a rule; null if this page cannot read it. `who` is empty for all clients, `topics` is null for all topics.
export function parse(text) {
  try {
    const parts = toml(text);
    const name = parts.length > 2 && parts.at(-1) instanceof Map ? parts.pop().get("name") : null;
    const [permission, who, action = "all", topics] = parts.map((part) => (typeof part === "string" ? part.toLowerCase() : part));
    if (!["allow", "deny"].includes(permission) || !Object.hasOwn(ACTIONS, action) || !(who === "all" || who.size > 0)) return null;
    const topic = (each) => ({ filter: String(each instanceof Map ? each.get("eq") : each), isLiteral: each instanceof Map });
    return { allows: permission === "allow", who: who === "all" ? new Map() : who, action, topics: topics?.map(topic) ?? null, name };
  } catch {
    return null;
  }
}

export function write({ permission, who, action, topics, name }) {
  const quoted = JSON.stringify;
  const table = (values) => `{ ${Object.entries(values).map(([key, value]) => `${key} = ${quoted(value)}`).join(", ")} }`;
  const parts = [quoted(permission), Object.keys(who).length ? table(who) : '"all"', quoted(action)];
  if (topics.length) parts.push(`[${topics.map((each) => quoted(each)).join(", ")}]`);
  if (name) parts.push(table({ name }));
  return `[${parts.join(", ")}]`;
}

// Whether a rule applies to every client that a later one applies to. Passwords are masked, so they never count as equal.
const coversClients = (rule, later) =>
  [...rule.who].every(([key, value]) => {
    if (key === "superuser") return true;
    if (key === "password") return !rule.allows;
    // an allow rule matches only a verified name, so a later deny rule still matches a claimed one
    if (rule.allows && !later.allows && key.startsWith("user")) return false;
    if (!WHO_KEY.test(key) || !later.who.has(key)) return false;
    const covers = key === "ipaddr" ? contains : (own, other) => own === other;
    return [later.who.get(key)].flat().every((other) => [value].flat().some((own) => covers(own, other)));
  });

function coversFilter(wide, narrow) {
  if (narrow[0].startsWith("$") && ["+", "#"].includes(wide[0])) return false;
  for (const [i, level] of wide.entries()) {
    if (level === "#") return true;
    if (i >= narrow.length || narrow[i] === "#" || (level !== "+" && level !== narrow[i])) return false;
  }
  return wide.length === narrow.length;
}

// The widest filter that placeholders can expand to. Only in a deny rule may a value contain "/" or begin with "$".
function widest(filter, allows) {
  const levels = filter.split("/");
  const first = levels.findIndex((level) => PLACEHOLDER.test(level));
  if (first < 0) return levels;
  if (!allows) return first === 0 ? ["$"] : [...levels.slice(0, first), "#"];
  return levels[0].startsWith("$") && first === 0 && !levels[0].startsWith("${") ? ["$"] : levels.map((level) => (PLACEHOLDER.test(level) ? "+" : level));
}

function coversTopic(rule, own, later, topic) {
  const isSame = own.filter === topic.filter;
  const isPlain = !/[+#]/.test(topic.filter) && !PLACEHOLDER.test(topic.filter);
  if (own.isLiteral || PLACEHOLDER.test(own.filter)) {
    // a deny rule reaches further than an allow rule with the same text
    return isSame && (isPlain || ((topic.isLiteral || !own.isLiteral) && (!rule.allows || later.allows)));
  }
  return coversFilter(own.filter.split("/"), widest(topic.filter, later.allows));
}

// Only some deny rules refuse the CONNECT of an authenticated or anonymous client; it passes the others.
const refusesAdmitted = (rule) => !rule.allows && (rule.action === "connect" || (rule.action === "all" && rule.who.size > 0 && !rule.topics));

// For each rule, the numbers of the earlier rules that together decide every request that it could match; else none. In doubt: none.
// The cost is quadratic, so only the rules at the wanted indexes are checked.
export function shadows(rules, isWanted = () => true) {
  const lastRefusal = rules.findLastIndex((rule) => rule && refusesAdmitted(rule));
  return rules.map((later, place) => {
    if (!later || !isWanted(place)) return [];
    const earlier = rules.slice(0, place).filter((rule) => rule && coversClients(rule, later));
    const decidesAdmitted = refusesAdmitted(later) || (later.allows && lastRefusal > place);
    const first = (action, covers) => earlier.find((rule) => ACTIONS[rule.action].includes(action) && covers(rule));
    const deciding = ACTIONS[later.action].flatMap((action) =>
      action === "connect"
        ? [first(action, (rule) => !decidesAdmitted || rule.allows || refusesAdmitted(rule))]
        : (later.topics ?? [null]).map((topic) =>
            first(action, (rule) => !rule.topics || (topic && rule.topics.some((own) => coversTopic(rule, own, later, topic)))),
          ),
    );
    return deciding.every(Boolean) ? [...new Set(deciding)].map((rule) => rules.indexOf(rule) + 1).sort((a, b) => a - b) : [];
  });
}
