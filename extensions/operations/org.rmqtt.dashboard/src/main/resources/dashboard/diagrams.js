// Replaces Mermaid source with images. Mermaid runs in a frame of its own, because it needs the inline styles that this page forbids.
import { el } from "./dom.js";

// An image needs a fixed size, and takes no HTML labels.
const SIZED = { useMaxWidth: false };
const OPTIONS = { startOnLoad: false, theme: "neutral", fontFamily: "sans-serif", htmlLabels: false, flowchart: SIZED, sequence: SIZED, state: SIZED };

async function image(mermaid, source, number) {
  const { svg } = await mermaid.render("diagram" + number, source);
  const picture = el("img", { class: "diagram", alt: source, src: "data:image/svg+xml," + encodeURIComponent(svg) });
  await picture.decode();
  return picture;
}

// A diagram that cannot be drawn stays as its source.
export async function drawDiagrams(content) {
  const sources = [...content.querySelectorAll("pre > code.language-mermaid")];
  if (!sources.length) return;
  const frame = el("iframe", { class: "offscreen", src: "diagram.html", inert: true });
  await new Promise((resolve) => {
    frame.addEventListener("load", resolve);
    document.body.append(frame);
  });
  const { mermaid } = frame.contentDocument?.defaultView ?? {};
  mermaid?.initialize(OPTIONS);
  await Promise.allSettled(sources.map(async (code, i) => code.parentNode.replaceWith(await image(mermaid, code.textContent, i))));
  frame.remove();
}
