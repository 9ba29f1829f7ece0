// Shows a page of the manual, which is part of this bundle.
import { prefix, withQuery } from "../api.js";
import { drawDiagrams } from "../diagrams.js";
import { el, island } from "../dom.js";
import { note } from "../views.js";

const ROOT = location.origin + prefix + "/dashboard/manual/";
const PAGE = /^([a-z-]+\/)*\w[\w.-]*\.md$/;

// As GitHub derives it.
const anchorOf = (heading) => heading.textContent.toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, "").replaceAll(" ", "-");

function redirect(link, base) {
  const [address, section] = new URL(link.getAttribute("href"), base).href.split("#");
  if (!address.startsWith(ROOT)) link.rel = "noreferrer";
  else if (address.endsWith(".md")) link.href = withQuery("#manual", { page: address.slice(ROOT.length), section: section && decodeURIComponent(section) });
  else link.replaceWith(...link.childNodes);
}

async function render(markdown, base) {
  const { Marked } = await import("../lib/marked.esm.js");
  // markup in a page is shown as text
  const html = ({ text }) => (text.startsWith("<!--") ? "" : el("span", {}, text).innerHTML);
  const { content } = Object.assign(el("template"), { innerHTML: new Marked({ renderer: { html } }).parse(markdown) });
  content.querySelectorAll("a").forEach((link) => redirect(link, base));
  content.querySelectorAll("img").forEach((image) => (image.src = new URL(image.getAttribute("src"), base)));
  content.querySelectorAll("table, pre").forEach((scrollable) => (scrollable.tabIndex = 0));
  await drawDiagrams(content);
  return content;
}

export async function manual({ page = "docs/README.md", section }) {
  const response = PAGE.test(page) && (await fetch(ROOT + page));
  if (!response.ok) return note("No entries.");
  const content = await render(await response.text(), ROOT + page);
  return island("div", { class: "manual card", lang: page.includes("zh-CN") ? "zh" : "en", dir: "ltr" }, (box) => {
    box.replaceChildren(content);
    const heading = [...box.querySelectorAll("h1, h2, h3, h4")].find((each) => anchorOf(each) === section);
    (heading ?? document.body).scrollIntoView();
  });
}

export const remedy = ({ kind }) => manual({ page: "docs/guides/troubleshooting.md", section: kind });
