// Translated labels and examples for the forms of the shipped bridges. Any other bridge gets a form from its declared keys.
import { area, choice, field } from "../forms.js";

export const SYSTEMS = { mqtt: "MQTT", kafka: "Kafka", nats: "NATS", pulsar: "Pulsar", reductstore: "ReductStore", sql: "SQL", influxdb: "InfluxDB", http: "HTTP" };

export const needed = (key, text, placeholder) => field(key, text, { required: true, placeholder });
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
export const KINDS = {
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

// The plug-in does not describe the properties of the Kafka client.
export const KAFKA = ["security.protocol", "sasl.mechanism", "sasl.username", "sasl.password", "ssl.ca.location"].map((name) => ({
  key: "properties." + name,
  description: "",
  type: "text",
  secret: name.endsWith("password"),
  defaults: [],
  options: [],
}));

export const pluginOf = (kind) => (kind === "republish" ? "rmqtt-" : "rmqtt-bridge-") + kind;
export const kindOf = (plugin) => plugin.match(/^rmqtt-(?:bridge-((?:e|in)gress-.+)|(republish))$/)?.slice(1).find(Boolean);
