// Forms, buttons and dialogs. Enter does what the main button does; an error is shown beside what was typed.
import { withQuery } from "./api.js";
import { el, island, refresh } from "./dom.js";
import { t } from "./words.js";

const labelled = (text, control, kind) => el("label", { class: kind, "data-key": control.name }, el("span", {}, t(text)), control);

export const field = (name, text, attributes) => labelled(text, el("input", { name, ...attributes }));
export const flag = (name, text, checked) => labelled(text, el("input", { name, type: "checkbox", checked }), "flag");
export const area = (name, text, value, rows = 4) => labelled(text, el("textarea", { name, rows, spellcheck: "false" }, value), "wide");

// The options are values, or pairs of a value and its text.
export function choice(name, text, options, chosen) {
  const pairs = options.map((each) => (Array.isArray(each) ? [each[0], t(each[1])] : [each, each]));
  return labelled(text, el("select", { name }, pairs.map(([value, word]) => el("option", { value, selected: value === chosen }, word))));
}

export const qos = () => choice("qos", "QoS", ["0", "1", "2"], "1");

// A second click does nothing while the first is under way.
async function once(node, action, failed) {
  if (node.isBusy) return;
  node.isBusy = true;
  document.body.classList.add("busy");
  try {
    await action();
  } catch (error) {
    failed(error.message);
  }
  node.isBusy = false;
  document.body.classList.remove("busy");
  refresh();
}

const submit = (action) => (event) => {
  event.preventDefault();
  const result = event.target.querySelector("output");
  result.replaceChildren();
  once(
    event.target,
    async () => result.replaceChildren((await action(Object.fromEntries(new FormData(event.target)), event.submitter)) ?? ""),
    (message) => result.replaceChildren(el("span", { class: "bad" }, message)),
  );
};

// What the action gives is shown below the fields.
export const form = (verb, fields, action) =>
  el("form", { class: "row", "data-key": verb, onsubmit: submit(action) }, fields, el("button", { class: "main" }, t(verb)), island("output"));

export function search(page, query, fields) {
  const go = (entered) => void (location.hash = withQuery(page, { ...query, offset: "", ...entered }));
  return Object.assign(form("Search", fields, go), { role: "search" });
}

export function button(text, action, kind) {
  const onclick = (event) => once(event.currentTarget, action, tell);
  return el("button", { type: "button", class: kind, "data-key": text, onclick }, t(text));
}

// Says what will happen, and closes when it has. Without an action it only tells. Other actions, by their verbs, leave it open.
export function ask(question, verb, action, fields = [], others = {}) {
  const close = () => dialog.close();
  const onsubmit = submit(async (entered, pressed) => {
    if (pressed?.value) return others[pressed.value](entered);
    await action?.(entered);
    close();
  });
  const buttons = [
    el("button", { class: "main" }, t(verb)),
    Object.keys(others).map((value) => el("button", { value }, t(value))),
    action && el("button", { type: "button", onclick: close }, t("Cancel")),
  ];
  const foot = el("div", { class: "foot" }, el("output"), el("div", { class: "actions" }, buttons));
  const dialog = el("dialog", { "aria-label": question }, el("form", { onsubmit }, el("p", { class: "question" }, question), fields, foot));
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
}

export const tell = (text, ...content) => ask(text, "OK", null, content);

// A button that asks first.
export const risky = (verb, question, action, fields = () => []) => button(verb, () => ask(question, verb, action, fields()), "bad");
