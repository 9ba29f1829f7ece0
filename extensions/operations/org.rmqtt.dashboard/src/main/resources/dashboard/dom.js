// Elements without a framework. Text is always text, never markup.
const HANDLERS = ["onclick", "onsubmit", "onchange"];

export function el(tag, attributes = {}, ...children) {
  const node = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (HANDLERS.includes(name)) node[name] = value;
    else if (value !== false && value != null) node.setAttribute(name, value === true ? "" : value);
  }
  node.append(...children.flat(Infinity).filter((child) => child != null && child !== false));
  return node;
}

// An element whose content is not the page's, but its own or a library's. It is drawn by a function, each time that the page is.
export const island = (tag, attributes, draw = () => {}) => Object.assign(el(tag, { ...attributes, "data-island": true }), { draw });

const keyOf = (node) => node.nodeName + " " + (node.dataset?.key ?? "");

// Makes an element look like a fresh one and touches only what differs, so that focus, selection, scrolling and what was typed stay.
function morph(old, fresh) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }
  for (const name of new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()])) {
    if (name === "open" || old.getAttribute(name) === fresh.getAttribute(name)) continue;
    if (fresh.hasAttribute(name)) old.setAttribute(name, fresh.getAttribute(name));
    else old.removeAttribute(name);
  }
  for (const name of [...HANDLERS, "draw"]) old[name] = fresh[name];
  if (!fresh.draw) morphChildren(old, fresh);
}

function morphChildren(old, fresh) {
  const spare = Map.groupBy(old.childNodes, keyOf);
  const pairs = [...fresh.childNodes].map((child) => [spare.get(keyOf(child))?.shift(), child]);
  [...spare.values()].flat().forEach((child) => child.remove());
  let next = old.firstChild;
  for (const [kept, child] of pairs) {
    if (kept) morph(kept, child);
    if (kept === next) next = next.nextSibling;
    else old.insertBefore(kept ?? child, next);
  }
}

export function fill(node, ...children) {
  morphChildren(node, el("div", {}, children));
  node.querySelectorAll("[data-island]").forEach((each) => each.draw(each));
}

// Has the page drawn anew.
export const refresh = () => void window.dispatchEvent(new Event("refresh"));

export function download(name, blob) {
  const href = URL.createObjectURL(blob);
  el("a", { href, download: name }).click();
  URL.revokeObjectURL(href);
}
