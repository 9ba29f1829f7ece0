// The dialog that adds a bridge: a kind, its main fields, and the other keys of its plug-in folded away.
import { call, caller, everywhere, get } from "/dashboard/api.js";
import { el } from "/dashboard/dom.js";
import { area, ask, choice, field } from "/dashboard/forms.js";
import { previewBox } from "/dashboard/pages/bridge-preview.js";
import { answering, startEverywhere } from "/dashboard/pages/plugins.js";
import { changes, control, hint } from "/dashboard/pages/settings.js";
import { fromServer, t } from "/dashboard/words.js";

const CREDENTIAL = /username$|password$|token$|^auth\.|cert|client_key|tls|ssl|sasl|security/;
const SYSTEMS = { mqtt: "MQTT", kafka: "Kafka", nats: "NATS", pulsar: "Pulsar", reductstore: "ReductStore", sql: "SQL", influxdb: "InfluxDB", http: "HTTP" };

const needed = (key, text, placeholder) => field(key, text, { required: true, placeholder });
const preset = (key, text, value) => field(key, text, { required: true, value });
const filter = () => needed("entries.0.local.topic_filter", "Local topic filter", "sensors/#");
const version = () => choice("mqtt_ver", "MQTT version", [["v5", "5.0"], ["v4", "3.1.1"], ["v3", "3.1"]]);
const REMOTE = "entries.0.remote.topic";
const LOCAL = "entries.0.local.topic";

const condition = () => field("entries.0.local.when", "Condition (optional)", { placeholder: "payload.value > 30" });
const reshaped = () => field("entries.0.remote.payload", "Payload expression (optional)", { placeholder: "{'device': levels[1], 'value': payload.value}" });

// A field whose name ends in a dot has one key below that name per line.
function pairs(key, text, placeholder) {
  const lines = area(`entries.0.remote.${key}.`, text, "", 3);
  lines.control.placeholder = placeholder;
  return lines;
}

// The fields after the name.
const KINDS = {
  "egress-mqtt": () => [needed("server", "Server", "tcp://host:1883"), filter(), preset(REMOTE, "Remote topic", "${local.topic}"), version()],
  "ingress-mqtt": () => [
    needed("server", "Server", "tcp://host:1883"),
    needed(REMOTE, "Remote topic filter", "orders/#"),
    preset(LOCAL, "Local topic", "${remote.topic}"),
    version(),
  ],
  "egress-kafka": () => [
    needed("servers", "Server", "host:9092"),
    filter(),
    needed(REMOTE, "Remote topic", "sensors"),
    preset("entries.0.remote.key", "Record key", "${clientid}"),
  ],
  "ingress-kafka": () => [
    needed("servers", "Server", "host:9092"),
    needed(REMOTE, "Remote topic", "orders"),
    preset(LOCAL, "Local topic", "${remote.topic}"),
    preset("entries.0.remote.group_id", "Consumer group", "rmqtt"),
  ],
  "egress-nats": () => [
    needed("servers", "Server", "nats://host:4222"),
    filter(),
    preset(REMOTE, "Subject", "${local.topic}"),
    choice("entries.0.remote.jetstream", "JetStream", [["", "if a stream has the subject"], ["true", "yes"], ["false", "no"]]),
  ],
  "ingress-nats": () => [
    needed("servers", "Server", "nats://host:4222"),
    needed(REMOTE, "Subject", "orders.>"),
    preset(LOCAL, "Local topic", "${remote.path}"),
    field("entries.0.remote.durable", "Durable consumer (optional)"),
  ],
  "egress-pulsar": () => [
    needed("servers", "Server", "pulsar://host:6650"),
    filter(),
    needed(REMOTE, "Remote topic", "persistent://public/default/sensors"),
    preset("entries.0.remote.partition_key", "Record key", "${clientid}"),
  ],
  "ingress-pulsar": () => [
    needed("servers", "Server", "pulsar://host:6650"),
    needed(REMOTE, "Remote topic", "persistent://public/default/orders"),
    needed(LOCAL, "Local topic", "orders"),
    preset("entries.0.remote.subscription", "Subscription name", "rmqtt"),
  ],
  "egress-reductstore": () => [
    needed("servers", "Server", "http://host:8383"),
    filter(),
    needed("entries.0.remote.bucket", "Bucket", "plant"),
    needed("entries.0.remote.entry", "Entry", "sensors"),
  ],
  "egress-sql": () => [
    needed("url", "Server", "jdbc:postgresql://host:5432/plant"),
    filter(),
    condition(),
    preset("entries.0.remote.table", "Table", "mqtt_messages"),
    pairs("columns", "Columns (optional)", "at = timestamp\ndevice = levels[1]\nvalue = payload.value"),
  ],
  "egress-influxdb": () => [
    needed("url", "Server", "http://host:8086"),
    field("database", "Database (v1)"),
    field("org", "Organization (v2)"),
    field("bucket", "Bucket"),
    filter(),
    condition(),
    pairs("tags", "Tags", "device = levels[1]"),
    pairs("fields", "Fields", "value = payload.value"),
  ],
  "egress-http": () => [needed("url", "Server", "https://host/messages"), filter(), condition(), reshaped()],
  republish: () => [filter(), condition(), needed(REMOTE, "Local topic", "alerts/${level.2}"), reshaped()],
};

// As in the shipped examples: with the defaults of these keys, incoming messages would expire or have QoS 0.
const PRESETS = {
  "ingress-mqtt": { expiry_interval: "0", "entries.0.remote.qos": "1" },
  "ingress-kafka": { expiry_interval: "0" },
  "ingress-nats": { expiry_interval: "0" },
  "ingress-pulsar": { expiry_interval: "0", "entries.0.local.qos": "1" },
};

// The plug-in does not describe the properties of the Kafka client.
const KAFKA = ["security.protocol", "sasl.mechanism", "sasl.username", "sasl.password", "ssl.ca.location"].map((name) => ({
  key: "properties." + name,
  description: "",
  type: "text",
  secret: name.endsWith("password"),
  defaults: [],
  options: [],
}));

const pluginOf = (kind) => (kind === "republish" ? "rmqtt-" : "rmqtt-bridge-") + kind;

async function settingsOf(kind, shown) {
  const described = (await get(`/plugins/${caller.node_id}/${pluginOf(kind)}/settings`))
    .filter(({ key }) => /^bridges\.0\.(?!entries\.[1-9]|enable$)/.test(key))
    .map((each) => ({ ...each, key: each.key.slice("bridges.0.".length) }));
  return [...described, ...(kind.endsWith("kafka") ? KAFKA : [])]
    .filter(({ key }) => !shown.some((name) => (name.endsWith(".") ? key.startsWith(name) : key === name)))
    .map((each) => ({ ...each, name: each.key, text: each.defaults.join("\n") }));
}

function otherKeys(text, prefix = "") {
  const pair = (line) => {
    const at = line.indexOf("=");
    if (at < 1) throw new Error(t("Expected key = value, but found: {0}", line));
    return [prefix + line.slice(0, at).trim(), line.slice(at + 1).trim().replace(/^"(.*)"$/, "$1")];
  };
  return Object.fromEntries(text.split("\n").filter((line) => line.trim()).map(pair));
}

const keysOf = (name, text) => (name.endsWith(".") ? Object.entries(otherKeys(text, name)) : text ? [[name, text]] : []);

// The index of a new [[bridges]] table: after those of every node. A bridge that this dialog has already written keeps its index.
async function freeIndex(plugin, name, isRetry) {
  const nodes = answering(await get("/plugins")).filter((row) => row.plugins.some((each) => each.name === plugin));
  const files = await Promise.all(nodes.map((row) => get(`/plugins/${row.node}/${plugin}/config`)));
  const keys = files.flatMap(Object.entries).filter(([key]) => /^bridges\.\d+\./.test(key));
  const indexOf = ([key]) => Number(key.split(".")[1]);
  const namesake = keys.find(([key, value]) => /^bridges\.\d+\.name$/.test(key) && value === name);
  if (namesake && !isRetry) throw new Error(t("A bridge named {0} already exists in {1}.", name, plugin));
  return namesake ? indexOf(namesake) : Math.max(-1, ...keys.map(indexOf)) + 1;
}

export async function addBridge() {
  const installed = (await get("/plugins/" + caller.node_id)).map((plugin) => plugin.name);
  const kinds = Object.keys(KINDS).filter((kind) => installed.includes(pluginOf(kind)));
  if (!kinds.length) throw new Error(t("No bridge plug-in is installed."));
  const label = (kind) =>
    kind === "republish" ? t("Republish to a local topic") : t(kind.startsWith("egress") ? "Send to {0} (egress)" : "Receive from {0} (ingress)", SYSTEMS[kind.split("-")[1]]);
  const select = choice(":kind", "Kind", kinds.map((kind) => [kind, label(kind)]));
  const body = el("div", { class: "stack" });
  const written = new Set();
  let current = null;

  async function turnTo(kind) {
    const main = KINDS[kind]();
    const keys = ["name", ...main.map((each) => each.dataset.key)];
    const settings = await settingsOf(kind, keys);
    if (select.control.value !== kind) return;
    const entry = (each) => el("div", { class: "stack" }, control({ ...each, text: PRESETS[kind]?.[each.key] ?? each.text }), hint(each));
    const folded = (title, some, ...more) => el("details", {}, el("summary", {}, t(title)), el("div", { class: "fields" }, some.map(entry)), more);
    body.replaceChildren(
      ...main,
      folded("Authentication and TLS", settings.filter(({ key }) => CREDENTIAL.test(key))),
      folded("Advanced", settings.filter(({ key }) => !CREDENTIAL.test(key)), area(":others", "Other keys, one key = value per line", "", 2)),
    );
    current = { plugin: pluginOf(kind), keys, settings };
  }

  const bridgeOf = (entered) => ({
    enable: true,
    ...Object.fromEntries(current.keys.flatMap((key) => keysOf(key, entered[key].trim()))),
    ...changes(current.settings, entered),
    ...otherKeys(entered[":others"]),
  });

  async function test(entered) {
    const { ok, message } = await call("POST", "/bridges/test", { plugin: current.plugin, bridge: bridgeOf(entered) });
    return el("span", { class: ok ? "good" : "bad" }, ok ? t("Connection test succeeded.") : t("Connection test failed: {0}", fromServer(message)));
  }

  async function save(entered) {
    const { plugin } = current;
    const bridge = bridgeOf(entered);
    const id = plugin + "/" + bridge.name;
    const index = await freeIndex(plugin, bridge.name, written.has(id));
    written.add(id);
    await everywhere("PUT", `/plugins/all/${plugin}/config`, Object.fromEntries(Object.entries(bridge).map(([key, value]) => [`bridges.${index}.${key}`, value])));
    await startEverywhere(plugin);
  }

  // if the keys of a kind cannot be loaded, the fields of the kind before stay, and so does its name
  select.control.onchange = ({ target }) => turnTo(target.value).catch(() => (target.value = kinds.find((kind) => pluginOf(kind) === current.plugin)));
  await turnTo(kinds[0]);
  const preview = previewBox((entered) => ({ plugin: current.plugin, bridge: bridgeOf(entered) }));
  ask(t("Add a bridge"), "Save", save, [select, needed("name", "Name", "cloud"), body, preview], { "Test the connection": test });
}
