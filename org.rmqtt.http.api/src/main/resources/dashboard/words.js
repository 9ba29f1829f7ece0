// The languages. English is written where it is shown; {0}, {1} are filled in.
import { zh } from "/dashboard/zh.js";

const KEY = "rmqtt.language";
export const language = localStorage.getItem(KEY) || (navigator.language.startsWith("zh") ? "zh" : "en");

export function speak(other) {
  localStorage.setItem(KEY, other);
  location.reload();
}

export const t = (text, ...values) =>
  (language === "zh" && Object.hasOwn(zh, text) ? zh[text] : text).replace(/\{(\d)}/g, (all, place) => values[place]);
