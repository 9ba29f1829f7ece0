// The jars in each node's --plugins-dir directory: upload, roll back, remove.
import { call, caller, get, withQuery } from "../api.js";
import { el } from "../dom.js";
import { bytes } from "../format.js";
import { ask, button, field, risky } from "../forms.js";
import { nodeName, nodeNames } from "../nodes.js";
import { actions, heading, missing, table } from "../views.js";
import { fromServer, t } from "../words.js";

const HASH_CHARS = 8;

const named = (jar) => `${jar.version} (${jar.sha256.slice(0, HASH_CHARS)})`;

async function change(method, path, file) {
  const { errors } = await call(method, path, file);
  if (errors.length) throw new Error(errors.map((row) => t("Node {0}", nodeName(row.node_id)) + ": " + fromServer(row.error)).join("\n"));
}

function upload(limit) {
  const send = ({ jar }) => {
    // the server closes the connection on a much larger body, and the browser then hides its response
    if (jar.size > limit) throw new Error(t("The file is larger than {0}.", bytes(limit)));
    return change("POST", "/jars", jar);
  };
  const question = t("Install or update a plug-in on all nodes. It runs with all privileges of the broker.");
  ask(question, "Upload", send, field("jar", "Jar file", { type: "file", accept: ".jar", required: true }));
}

function buttons(bundle, previous, isDeployed) {
  const path = "/jars/" + encodeURIComponent(bundle);
  const rollBack = () => change("POST", withQuery(path + "/rollback", { sha256: previous.sha256 }));
  return actions(
    previous && risky("Roll back", t("Roll back {0} to {1} on all nodes?", bundle, named(previous)), rollBack),
    isDeployed && risky("Remove", t("Remove {0} from all nodes? Its restrictions, if any, are no longer enforced.", bundle), () => change("DELETE", path)),
  );
}

export async function jars() {
  const { nodes, errors } = await get("/jars");
  const refusals = Map.groupBy(nodes.filter((node) => node.refusal), (node) => node.refusal);
  const isOpen = !refusals.size && !errors.length;
  const of = (node, bundle) => node?.jars.find((jar) => jar.bundle === bundle);
  const line = (bundle) => {
    const current = nodes.map((node) => of(node, bundle)?.current);
    const previous = of(nodes.find((node) => node.node_id === caller.node_id), bundle)?.previous;
    return [bundle, ...current.map((jar) => jar && named(jar)), previous && named(previous), isOpen && buttons(bundle, previous, current.some(Boolean))];
  };
  const bundles = [...new Set(nodes.flatMap((node) => node.jars.map((jar) => jar.bundle)))].sort();
  return [
    heading("Deployed jars"),
    missing(errors),
    [...refusals].map(([why, some]) => el("p", { class: "soft" }, t("Node {0}", nodeNames(some.map((node) => node.node_id))) + ": " + fromServer(why))),
    isOpen && actions(button("Upload a jar", () => upload(Math.min(...nodes.map((node) => node.max_bytes))), "main")),
    bundles.length > 0 && table(["Bundle", ...nodes.map((node) => t("Node {0}", nodeName(node.node_id))), "Previous version", ""], bundles.map(line)),
  ];
}
