// Files to take away.
import { call, caller } from "/dashboard/api.js";
import { download } from "/dashboard/dom.js";
import { button } from "/dashboard/forms.js";
import { nodeName } from "/dashboard/nodes.js";
import { actions, group, note } from "/dashboard/views.js";

const offer = (title, text, path, name) =>
  group(title, note(text, nodeName(caller.node_id)), actions(button("Download", async () => download(name, await call("POST", path)))));

export const downloads = () => [
  offer(
    "Backup",
    "The data, configuration and plug-ins of node {0}. It contains payloads, private keys and secrets: store it securely.",
    "/backup",
    `rmqtt-backup-node-${caller.node_id}.zip`,
  ),
  offer(
    "Diagnostic archive",
    "State, metrics, alarms, settings and thread dumps of all nodes, for troubleshooting. It contains no secrets or payloads.",
    "/diagnostics",
    "rmqtt-diagnostics.zip",
  ),
];
