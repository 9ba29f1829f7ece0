// All pages, by their names behind #.
import { bans, users } from "/dashboard/pages/access.js";
import { accounts } from "/dashboard/pages/accounts.js";
import { alarms } from "/dashboard/pages/alarms.js";
import { backlog } from "/dashboard/pages/backlog.js";
import { bridges } from "/dashboard/pages/bridges.js";
import { client } from "/dashboard/pages/client.js";
import { clients, stored } from "/dashboard/pages/clients.js";
import { cluster } from "/dashboard/pages/cluster.js";
import { configuration } from "/dashboard/pages/configuration.js";
import { deadLetters } from "/dashboard/pages/dead-letters.js";
import { downloads } from "/dashboard/pages/downloads.js";
import { history } from "/dashboard/pages/history.js";
import { listeners } from "/dashboard/pages/listeners.js";
import { manual, remedy } from "/dashboard/pages/manual.js";
import { delayed, retained } from "/dashboard/pages/messages.js";
import { overview } from "/dashboard/pages/overview.js";
import { plugins } from "/dashboard/pages/plugins.js";
import { queues } from "/dashboard/pages/queues.js";
import { refusals } from "/dashboard/pages/refusals.js";
import { rules } from "/dashboard/pages/rules.js";
import { space } from "/dashboard/pages/space.js";
import { subscriptions } from "/dashboard/pages/subscriptions.js";
import { throttled } from "/dashboard/pages/throttled.js";
import { audit, tokens } from "/dashboard/pages/tokens.js";
import { topics } from "/dashboard/pages/topics.js";
import { trace } from "/dashboard/pages/trace.js";
import { websocket } from "/dashboard/pages/websocket.js";

const page = (title, draw, scope = "read") => ({ title, draw, scope });

export const menu = [
  { overview: page("Overview", overview), alarms: page("Alarms", alarms), throttled: page("Throttled clients", throttled), space: page("Largest owners", space) },
  { clients: page("Clients", clients), refusals: page("Refused connections", refusals), stored: page("Stored sessions", stored), subscriptions: page("Subscriptions", subscriptions) },
  {
    topics: page("Topics", topics),
    retained: page("Retained messages", retained),
    delayed: page("Delayed messages", delayed),
    queues: page("Queues", queues),
  },
  { trace: page("Trace", trace, "operate"), websocket: page("WebSocket client", websocket) },
  { users: page("Users", users), rules: page("Rules", rules), bans: page("Bans", bans) },
  {
    cluster: page("Cluster", cluster),
    listeners: page("Listeners", listeners),
    bridges: page("Bridges", bridges),
    plugins: page("Plug-ins", plugins),
  },
  {
    accounts: page("Accounts", accounts, "administer"),
    tokens: page("API tokens", tokens, "administer"),
    configuration: page("Configuration", configuration, "administer"),
    history: page("Configuration history", history, "administer"),
    audit: page("Audit log", audit, "administer"),
    downloads: page("Downloads", downloads, "administer"),
  },
  { manual: page("Manual", manual) },
];

export const pages = Object.assign(
  { client: page("Client", client), letters: page("Dead letters", deadLetters, "operate"), remedy: page("What to do", remedy) },
  { backlog: page("Queued messages", backlog, "operate") },
  ...menu,
);
