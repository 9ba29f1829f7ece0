// One trace of the API, for as long as its page is open.
import { call, filled, get } from "./api.js";
import { number } from "./format.js";
import { missing, warning } from "./views.js";
import { t } from "./words.js";

const KEPT = 5000;

export class Tracer {
  id = null;
  events = [];
  count = 0;
  last = { topics: [], errors: [], missed: 0 };

  async start(wanted) {
    const { trace } = await call("POST", "/traces", filled(wanted));
    Object.assign(this, new Tracer(), { id: trace, began: Date.now() });
  }

  async fetch() {
    if (!this.id) return;
    try {
      this.last = await get("/traces/" + this.id);
    } catch (error) {
      if (error.status === 404) this.id = null;
      throw error;
    }
    this.millis = Date.now() - this.began;
    this.events = [...this.events, ...this.last.events.map((event) => ({ number: ++this.count, ...event }))].slice(-KEPT);
  }

  stop() {
    // if this does not arrive, the trace ends by itself
    if (this.id) call("DELETE", "/traces/" + this.id).catch(console.warn);
    this.id = null;
  }

  gaps() {
    return [missing(this.last.errors), this.last.missed > 0 && warning(t("Up to {0} events were dropped because the trace buffer was full.", number(this.last.missed)))];
  }
}
