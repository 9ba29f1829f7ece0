// Shows the section of the manual's troubleshooting page for one kind of alarm. It renders only the Markdown that those sections use.
import { el } from "/dashboard/dom.js";
import { link, note, table } from "/dashboard/views.js";

const SOURCE = "docs/guides/troubleshooting.md";
const INLINE = /(`[^`]+`|\*\*.+?\*\*|\*[^*]+\*|\[[^\]]+\]\([^)]+\))/;

// The dashboard has no other page of the manual, so a link to one becomes its path.
function reference(text, target) {
  if (target.startsWith("#")) return link(inline(text), "remedy", { kind: target.slice(1) });
  const path = new URL(target, "file:///" + SOURCE).pathname.slice(1);
  return [inline(text), el("small", { class: "soft" }, ` (${path})`)];
}

function span(markup) {
  if (markup.startsWith("`")) return el("code", {}, markup.slice(1, -1));
  if (markup.startsWith("**")) return el("b", {}, inline(markup.slice(2, -2)));
  if (markup.startsWith("*")) return el("i", {}, inline(markup.slice(1, -1)));
  return reference(...markup.slice(1, -1).split("]("));
}

function inline(text) {
  return text
    .replaceAll(/\s+/g, " ")
    .split(INLINE)
    .map((part, index) => (index % 2 ? span(part) : part));
}

function block(text) {
  if (text.startsWith("|")) {
    const [heads, , ...rows] = text.split("\n").map((line) => line.slice(2, -2).split(" | "));
    const cell = (content) => el("span", {}, inline(content));
    return table(heads, rows.map((row) => row.map(cell)));
  }
  if (text.startsWith("1. ")) {
    const items = text.split(/^\d+\. /m).slice(1);
    return el("ol", {}, items.map((item) => el("li", {}, inline(item))));
  }
  return el("p", {}, inline(text));
}

export async function remedy({ kind }) {
  const response = await fetch("/dashboard/troubleshooting.md");
  if (!response.ok) throw new Error(`${SOURCE}: ${response.status}`);
  const sections = (await response.text()).replaceAll("\r", "").split("\n## ");
  const blocks = sections.map((section) => section.trim().split("\n\n")).find(([title]) => title === kind);
  // a third-party plug-in may raise a kind of its own
  if (!blocks) return note("No entries.");
  return el("div", { class: "stack", lang: "en", dir: "ltr" }, el("h2", {}, kind), blocks.slice(1).map(block));
}
