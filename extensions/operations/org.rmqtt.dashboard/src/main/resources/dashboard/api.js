// Calls of the HTTP API. The token stays in this tab.
import { nodeName } from "./nodes.js";
import { fromServer, t } from "./words.js";

const KEY = "rmqtt.token";
const SCOPES = ["read", "operate", "administer"];

// The path below which a proxy serves this node, or an empty string.
export const prefix = new URL("..", import.meta.url).pathname.slice(0, -1);

export const token = {
  get: () => sessionStorage.getItem(KEY) || "",
  set: (value) => sessionStorage.setItem(KEY, value),
};

// What /tokens/own has said.
export const caller = {};
export const may = (scope) => SCOPES.indexOf(caller.scope) >= SCOPES.indexOf(scope);

const failure = (status, message) => Object.assign(new Error(message), { status });

export const call = (method, path, body) => send(method, "/api/v1" + path, body);

export async function send(method, path, body) {
  const bearer = path.startsWith("/api/") ? token.get() : "";
  if (/[^ -\xff]/.test(bearer)) throw failure(401, t("This token is invalid or has expired."));
  const headers = {};
  if (bearer) headers.Authorization = "Bearer " + bearer;
  const isJar = body instanceof Blob;
  if (body !== undefined) headers["Content-Type"] = isJar ? "application/java-archive" : "application/json";
  // a trace is ended while its tab closes
  const request = { method, headers, body: isJar ? body : JSON.stringify(body), keepalive: method === "DELETE" };
  const response = await fetch(location.origin + prefix + path, request).catch(() => {
    throw failure(0, t("The node that serves this page is unreachable."));
  });
  const type = response.headers.get("Content-Type") || "";
  const answer = await (type.includes("/json") ? response.json() : type.includes("/zip") ? response.blob() : response.text());
  if (!response.ok) throw failure(response.status, fromServer(answer.error || answer.descr || response.statusText));
  return answer;
}

export const filled = (values) => Object.fromEntries(Object.entries(values).filter(([, value]) => (value ?? "") !== ""));
export const withQuery = (path, query = {}) => [path, String(new URLSearchParams(filled(query)))].filter(Boolean).join("?");
export const get = (path, query) => call("GET", withQuery(path, query));

// A change for all nodes; it fails if one of them has not applied it. With a version, that node applies it later.
export async function everywhere(method, path, body) {
  const { nodes, version } = await call(method, path, body);
  const failed = failedNodes(nodes);
  const saved = version ? [t("Saved as version {0}. These nodes have not applied it yet:", version)] : [];
  if (failed.length) throw Object.assign(new Error([...saved, ...failed].join("\n")), { isPartial: Boolean(version) });
}

export const failedNodes = (nodes) => nodes.filter((row) => row.error).map((row) => t("Node {0}", nodeName(row.node_id)) + ": " + fromServer(row.error));
