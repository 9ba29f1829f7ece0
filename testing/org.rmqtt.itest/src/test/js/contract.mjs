// Calls every endpoint but that which ends the node, and holds status, media type and body against the description.
import Ajv from "ajv";

const url = process.argv[2];
// a field that is not described is a fault too
const closed = (key, value) => (value?.type === "object" && value.properties ? { ...value, additionalProperties: false } : value);
const { paths, components } = JSON.parse(await (await fetch(url + "/dashboard/openapi.json")).text(), closed);
const ajv = new Ajv({ strict: false, validateFormats: false });

const values = { id: 1, clientid: "typed", topic: "a/b", plugin: "rmqtt-sys-topic", name: "far", username: "ada", kind: "clientid", value: "eve", dimension: "clientid", key: "eve", version: 1, listener: "tcp.external", bundle: "org.example" };
const bodies = {
  start_trace: { topic: "#" },
  subscribe: { clientid: "typed", topics: "a/#,b,c/#/d" },
  unsubscribe: { clientid: "typed", topic: "b" },
  publish: { topic: "a/b", payload: "x", retain: true, properties: { user_properties: [["k", "v"]] } },
  set_user: { username: "ada", password: "pw" },
  generate_secrets: { usernames: ["pump"], replace: true },
  set_acl: { rules: ["['allow', 'all']"] },
  check_acl: { clientid: "typed", action: "publish", topic: "a" },
  add_ban: { kind: "clientid", value: "eve", duration: "1h" },
  set_account: { name: "far", scope: "read", password: "long enough" },
  create_token: { name: "far", scope: "read", duration: "forever" },
  set_plugin_config: { publish_interval: "1m" },
  set_cluster_plugin_config: { publish_interval: "1m" },
  test_bridge_settings: { plugin: "rmqtt-bridge-egress-mqtt", bridge: { server: new URL(url).host, connect_timeout: "500ms" } },
  preview_bridge: { plugin: "rmqtt-republish", bridge: { "entries.0.local.topic_filter": "a", "entries.0.remote.topic": "b" }, topic: "a" },
  add_link: { name: "plant", in: ["sensors/#"], prefix: "plants/7/" },
  set_bridge: { enable: true },
  set_listener_config: { max_inflight: 20 },
  set_leader: { node_id: 1 },
  set_cluster_node: { grpc_addr: "127.0.0.1:1", raft_addr: "127.0.0.1:2" },
  start_rebalancing: { node_id: 1 },
  give_up_nodes: { nodes: [2] },
};
const refused = /kick_client|unban_flapping|end_logins|set_leader|cluster_node|give_up|roll_back|delete_queue|delete_bridge|delete_listener|_jar$/;
const faults = [];

function check(name, schema, value) {
  if (!ajv.validate({ ...schema, components }, value)) faults.push(name + ": " + JSON.stringify(ajv.errors));
}

async function call(path, method, { operationId: name, parameters, requestBody, responses }) {
  const own = { ...values, ...(/bridge|dead_letters/.test(name) && { plugin: "rmqtt-bridge-egress-mqtt" }), ...(/kick/.test(name) && { clientid: "nobody" }) };
  if (name === "delete_bridge") own.name = "unknown";
  if (name === "delete_owned") Object.assign(own, { data: "delayed", owner_type: "client", owner: "typed" });
  const headers = { Authorization: "Bearer token-of-the-test", "Content-Type": "application/json" };
  if (name === "get_delayed_publish_detail") Object.assign(own, (await (await fetch(url + "/api/v1/delayed_publishs", { headers })).json()).items[0]);
  if (name === "delete_listener") own.listener = "tcp.unknown";
  const query = new URLSearchParams(parameters.filter((each) => each.in === "query" && each.required).map((each) => [each.name, own[each.name]]));
  if (requestBody?.content["application/json"]) check(name, requestBody.content["application/json"].schema, bodies[name]);
  const response = await fetch(`${url}${path.replace(/{(\w+)}/g, (all, key) => own[key])}?${query}`, { method, headers, body: JSON.stringify(bodies[name]) });
  const [type] = response.headers.get("Content-Type").split(";");
  const text = await response.text();
  const described = responses[response.status]?.content[type];
  if (!described || (response.ok === refused.test(name) && name !== "check_bridge")) return faults.push(`${name}: ${response.status} ${type} ${text}`);
  const answer = type === "application/json" ? JSON.parse(text) : text;
  check(name, described.schema, answer);
  values.trace ??= answer.trace;
}

// in an order that leaves something to be shown
for (const method of ["post", "put", "get", "delete"]) {
  for (const [path, methods] of Object.entries(paths).reverse()) {
    if (methods[method] && !path.endsWith("/drain")) await call(path, method, methods[method]);
  }
}
console.log(faults.join("\n") || "all as described");
