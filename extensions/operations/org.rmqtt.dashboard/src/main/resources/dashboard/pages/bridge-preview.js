// The test box of the bridge form: shows what the entries would make of a pasted or a live message.
import { call } from "../api.js";
import { el } from "../dom.js";
import { area, button, field } from "../forms.js";
import { Tracer } from "../tracer.js";
import { fromServer, t } from "../words.js";

const WAIT_SECONDS = 30;

async function nextMessage(filter, isWanted) {
  const tracer = new Tracer();
  await tracer.start({ topic: filter });
  try {
    for (let polls = 0; polls < 2 * WAIT_SECONDS && isWanted(); polls++) {
      await new Promise((resolve) => setTimeout(resolve, 500));
      await tracer.fetch();
      const found = tracer.events.find((event) => event.message);
      if (found) return found.message;
    }
    throw new Error(t("No message arrived within {0} s.", WAIT_SECONDS));
  } finally {
    tracer.stop();
  }
}

// settingsOf turns the form's fields into the plug-in and the keys of the bridge.
export function previewBox(settingsOf) {
  const topic = field(":topic", "Topic", { placeholder: "sensors/1/temp" });
  const payload = area(":payload", "Payload", "", 2);
  const result = el("div", { class: "stack", role: "status" });
  const settings = () => settingsOf(Object.fromEntries(new FormData(topic.control.form)));
  const show = (rows) => {
    result.replaceChildren(...rows.map(({ ok, message }) => (ok ? el("pre", {}, message) : el("span", { class: "bad" }, fromServer(message)))));
    result.scrollIntoView({ block: "center" });
  };
  const reporting = (action) => () => action().catch(({ message }) => show([{ message }]));

  async function preview(live) {
    show(await call("POST", "/bridges/preview", { ...settings(), topic: topic.control.value, payload: payload.control.value, ...live }));
  }

  async function takeLive() {
    show([]);
    const message = await nextMessage([settings().bridge["entries.0.local.topic_filter"] ?? "#"].flat()[0], () => result.isConnected);
    const bytes = Uint8Array.from(atob(message.payload), (char) => char.charCodeAt(0));
    topic.control.value = message.topic;
    payload.control.value = new TextDecoder().decode(bytes);
    if (bytes.length < message.bytes) throw new Error(t("Only the first {0} bytes were captured. Paste the whole payload.", bytes.length));
    await preview({ payload: message.payload, encoding: "base64", clientid: message.from });
  }

  const actions = el("div", { class: "actions" }, button("Preview", reporting(preview)), button("Take a live message", reporting(takeLive)));
  return el("details", {}, el("summary", {}, t("Test with a message")), el("div", { class: "stack" }, topic, payload, actions, result));
}
