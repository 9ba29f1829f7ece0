// Who has subscribed to what, and on which nodes.
import { get } from "../api.js";
import { field, search } from "../forms.js";
import { nodeName } from "../nodes.js";
import { clientLink, heading, more, table } from "../views.js";

const LIMIT = 200;

export async function subscriptions(query) {
  const [rows, routes] = await Promise.all([
    get("/subscriptions", { _limit: LIMIT, _match_topic: query.topic }),
    get("/routes", { _limit: LIMIT, topic: query.topic }),
  ]);
  return [
    search("subscriptions", query, field("topic", "Filters that match this topic", { value: query.topic })),
    table(["Topic filter", "Client", "Node", "QoS", "Share group"], rows.map((row) => [row.topic, clientLink(row.clientid), nodeName(row.node_id), row.qos, row.share])),
    more(rows.length >= LIMIT),
    heading("Routes"),
    table(["Topic filter", "Node"], routes.map((row) => [row.topic, nodeName(row.node_id)])),
    more(routes.length >= LIMIT),
  ];
}
