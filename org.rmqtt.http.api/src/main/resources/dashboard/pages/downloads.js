// Files to take away.
import { call, caller } from "/dashboard/api.js";
import { download } from "/dashboard/dom.js";
import { button } from "/dashboard/forms.js";
import { actions, group, note } from "/dashboard/views.js";

const offer = (title, text, path, name) =>
  group(title, note(text, caller.node_id), actions(button("Download", async () => download(name, await call("POST", path)))));

export const downloads = () => [
  offer(
    "Back-up",
    "The stored sessions and messages of node {0}, and the state of its cluster. It has payloads: keep it as safe as the node.",
    "/backup",
    `rmqtt-backup-node-${caller.node_id}.zip`,
  ),
  offer(
    "Diagnostic archive",
    "State, figures, alarms, settings and threads of all nodes, for whoever helps you. It has no secrets and no payloads.",
    "/diagnostics",
    "rmqtt-diagnostics.zip",
  ),
];
