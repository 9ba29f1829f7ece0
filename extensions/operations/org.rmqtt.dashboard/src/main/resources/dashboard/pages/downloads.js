// Files to take away.
import { call, caller } from "../api.js";
import { download } from "../dom.js";
import { button } from "../forms.js";
import { nodeName } from "../nodes.js";
import { actions, group, note } from "../views.js";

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
