// The languages. English is written where it is shown; {0}, {1} are filled in. Any other language is a file in lang/, loaded on demand.
import { matcher } from "./matcher.js";
import { withNodeNames } from "./nodes.js";

const KEY = "rmqtt.language";
export const LANGUAGES = {
  en: "English",
  zh: "简体中文",
  "zh-TW": "繁體中文",
  ar: "العربية",
  bn: "বাংলা",
  de: "Deutsch",
  es: "Español",
  fr: "Français",
  hi: "हिन्दी",
  it: "Italiano",
  pt: "Português",
  ru: "Русский",
};

const codeOf = (tag) => (/^zh-(Hant|TW|HK|MO)/i.test(tag) ? "zh-TW" : tag.split("-")[0]);
const wanted = [localStorage.getItem(KEY) ?? "", ...navigator.languages].map(codeOf).find((code) => Object.hasOwn(LANGUAGES, code)) ?? "en";

// The translations by their English texts, which en.js has under the same codes.
async function load(name) {
  const [english, other] = await Promise.all(["en", name].map((each) => import(`./lang/${each}.js`)));
  const join = (section) => Object.fromEntries(Object.entries(other[section]).map(([code, text]) => [english[section][code], text]));
  return { ui: join("ui"), server: join("server") };
}

const loaded = wanted === "en" ? null : await load(wanted).catch(() => null);
const { ui = {}, server = {} } = loaded ?? {};

export const language = loaded ? wanted : "en";
export const direction = language === "ar" ? "rtl" : "ltr";

export function speak(other) {
  localStorage.setItem(KEY, other);
  location.reload();
}

// In right-to-left text a topic or an address keeps its own direction.
const isolated = (value) => (direction === "rtl" ? `\u2068${value}\u2069` : value);
const format = (text, values) => text.replace(/\{(\d)}/g, (all, place) => isolated(values[place]));

export const t = (text, ...values) => format(Object.hasOwn(ui, text) ? ui[text] : text, values);

// Translates an alarm, an error or a reason that the server has sent in English.
const translate = loaded ? matcher(server, format) : (text) => text;
export const fromServer = (text) => translate(withNodeNames(text));
