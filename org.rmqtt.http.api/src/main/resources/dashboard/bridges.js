// The page of the bridges: one card for each, with what can be done to it.
import { call, everywhere, get } from "/dashboard/api.js";
import { ask, button, change, el } from "/dashboard/dom.js";
import { t } from "/dashboard/words.js";

const COLOURS = { connected: "good", down: "bad" };

// A number in the largest of some units that it has one of.
function scaled(value, units) {
  const [size, unit] = units.findLast(([each]) => value >= each) || units[0];
  return Number((value / size).toFixed(1)) + " " + unit;
}

const bytes = (value) => scaled(value, [[1, "B"], [2 ** 10, "KB"], [2 ** 20, "MB"], [2 ** 30, "GB"]]);
const time = (millis) => scaled(millis, [[1, "ms"], [1e3, "s"], [6e4, "min"], [36e5, "h"], [864e5, "d"]]);
const figure = (word, value, isBad) => el("div", {}, el("dt", {}, t(word)), el("dd", { class: isBad ? "bad" : null }, value.toLocaleString()));

function card(row, again) {
  const path = "/bridges/" + row.plugin + "/" + encodeURIComponent(row.name);
  const turn = row.state === "paused" ? "resume" : "pause";
  const test = () => change(() => everywhere("PUT", path + "/test").then(() => ask(t("it connects"))), again);
  const drop = async () => (await ask(`${t("really")}: ${t("drop the queue")}, ${row.name} (${row.queue_messages})?`)) && change(() => call("DELETE", path + "/queue"), again);
  const nodes = row.nodes.filter((node) => node.state !== "standby").map((node) => node.node_id);
  const isOut = row.plugin.includes("egress") || row.sent + row.queue_messages > 0;
  return el(
    "article",
    { class: "card bridge" },
    el("h3", {}, row.name, " ", el("small", { class: COLOURS[row.state] || "soft" }, t(row.state))),
    el("p", { class: "soft" }, [row.plugin, row.server, ...(nodes.length ? [t("node") + " " + nodes.join(", ")] : [])].join(" · ")),
    row.last_error ? el("p", { class: row.state === "down" ? "bad" : "soft" }, `${t("last error")}, ${row.last_error_at}: ${row.last_error}`) : null,
    el(
      "dl",
      {},
      isOut ? [figure("queue", row.queue_messages), figure("bytes", bytes(row.queue_bytes)), figure("oldest", row.queue_messages ? time(1000 * row.queue_age_seconds) : "-"), figure("sent", row.sent)] : null,
      !isOut || row.received ? figure("received", row.received) : null,
      figure("each second", row.messages_per_second),
      figure("takes", time(row.latency_millis)),
      figure("refused", row.refused, row.refused),
      figure("lost", row.dropped, row.dropped),
      figure("looped", row.looped),
    ),
    el("p", {}, button(turn, () => change(() => everywhere("PUT", path + "/" + turn), again)), " ", button("test it", test), " ", row.queue_messages ? button("drop the queue", drop, "bad") : null),
  );
}

export async function bridges(again) {
  const rows = await get("/bridges");
  return el("section", {}, rows.length ? rows.map((row) => card(row, again)) : el("p", { class: "soft" }, t("no bridges")));
}
bridges.seconds = 2;
