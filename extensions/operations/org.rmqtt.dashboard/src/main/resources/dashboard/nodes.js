// The names under which the pages show nodes.
const GENERATED_ID = /^\d{9}$/;
const hosts = new Map();

// Takes the rows of /hosts. A node gets the first name that no other node has; nodes on one machine keep their configured ids.
export function setHosts(rows) {
  const candidates = (row) => [row.host_name, row.address?.replace(/:\d+$/, ""), GENERATED_ID.test(row.node_id) && row.address];
  const isUnique = (name, place) => name && rows.filter((other) => candidates(other)[place] === name).length === 1;
  rows.forEach((row) => hosts.set(row.node_id, { ...row, name: candidates(row).find(isUnique) }));
}

export const nodeName = (id) => hosts.get(Number(id))?.name ?? String(id ?? "-");
export const nodeNames = (ids) => ids.map(nodeName).join(", ");
export const nodeOptions = (ids) => ids.map((id) => [String(id), nodeName(id)]);

// What its name leaves out.
export function nodeDetails(id) {
  const { host_name, address, name } = hosts.get(Number(id)) ?? {};
  return [host_name, address, name && "id " + id].filter((part) => part && part !== name);
}

// Replaces the generated ids in a message of the server.
export const withNodeNames = (text) => (typeof text === "string" ? text.replace(/(?<=\b[Nn]ode )\d{9}\b/g, nodeName) : text);
