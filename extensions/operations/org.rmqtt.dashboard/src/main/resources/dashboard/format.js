// Numbers, times and payloads as people read them.
import { language } from "./words.js";

export const number = (value) => value.toLocaleString(language, { numberingSystem: "latn", maximumFractionDigits: Math.abs(value) < 10 ? 2 : 0 });

function scaled(value, units) {
  const [unit, size] = Object.entries(units).findLast(([, each], place) => value >= each || place === 0);
  return Number((value / size).toFixed(1)) + " " + unit;
}

export const bytes = (value) => scaled(value, { B: 1, KB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30 });
export const duration = (millis) => scaled(millis, { ms: 1, s: 1e3, min: 6e4, h: 36e5, d: 864e5 });
// Swedish writes 2026-01-31 12:00:00, as the API does.
export const time = (millis) => new Date(millis).toLocaleString("sv");
export const clock = (millis) => time(millis).slice(11) + "." + String(millis % 1000).padStart(3, "0");

export const fromBase64 = (text) => Uint8Array.from(atob(text), (each) => each.charCodeAt(0));
export const toBase64 = (data) => btoa(Array.from(data, (each) => String.fromCharCode(each)).join(""));

// Text if it is UTF-8, which may end in the middle of a character; else hex.
export function readable(data) {
  const text = new TextDecoder().decode(data, { stream: true });
  return !text || /[\0-\b\ufffd]/.test(text) ? Array.from(data, (each) => each.toString(16).padStart(2, "0")).join(" ") : text;
}
