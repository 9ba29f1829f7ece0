// The frame: menu, health strip and signing in. It draws the page that stands behind #.
// A page is a function from its query to its content; it may have `seconds` after which it is drawn anew, and `leave`.
import { caller, get, may, prefix } from "./api.js";
import { el, fill } from "./dom.js";
import { followLink, identity, restorePage, signInPage, signOut } from "./login.js";
import { menu, pages } from "./menu.js";
import { setHosts } from "./nodes.js";
import { strip } from "./pages/alarms.js";
import { badge, link } from "./views.js";
import { direction, language, LANGUAGES, speak, t } from "./words.js";

const STRIP_MILLIS = 5000;
// inside the web console, which has a menu of its own
const isFramed = location.search === "?frame";
const nav = el("nav", { "aria-label": "RMQTT", hidden: isFramed });
const health = el("header");
const title = el("h1", { tabindex: -1 });
const trouble = el("div", { role: "alert" });
const content = el("div", { class: "page" });
const main = el("main", {}, title, trouble, content);
let current = "";
let timer = 0;
let drawing = 0;
let isNewAddress = false;
let isMenuOpen = false;

function drawMenu() {
  const toggle = () => {
    isMenuOpen = !isMenuOpen;
    drawMenu();
  };
  const leave = async () => {
    pages[current].draw.leave?.();
    clearTimeout(timer);
    await signOut();
    location.reload();
  };
  const entry = ([name, page]) => may(page.scope) && link(t(page.title), name, {}, { "aria-current": name === current && "page" });
  const external = [el("a", { href: "api.html" }, t("Try the API")), may("administer") && !prefix && el("a", { href: "/system/console" }, t("Web console"))];
  const group = ([heading, part]) => {
    const links = [...Object.entries(part).map(entry), ...(part === menu.Tools ? external : [])].filter(Boolean);
    return links.length > 0 && el("div", { class: "part", "data-key": heading }, el("h2", {}, t(heading)), links);
  };
  const option = ([value, name]) => el("option", { value, lang: value, selected: value === language }, name);
  const [english, ...others] = Object.entries(LANGUAGES).map(option);
  const languages = [english, el("optgroup", { label: t("Model-translated") }, others)];
  fill(
    nav,
    el("button", { class: "skip", onclick: () => title.focus() }, t("Skip to content")),
    el("b", {}, "RMQTT"),
    el("button", { class: "toggle", "aria-expanded": String(isMenuOpen), onclick: toggle }, t("Menu")),
    el(
      "div",
      {},
      identity(leave),
      Object.entries(menu).map(group),
      el("select", { "aria-label": t("Language"), onchange: (event) => speak(event.target.value) }, languages),
      language !== "en" && el("p", { class: "soft" }, t("Model-translated")),
    ),
  );
}

// A node that is starting may not have this endpoint yet.
const loadHosts = () => get("/hosts").catch(() => []);

async function identify() {
  const [own, hosts] = await Promise.all([get("/tokens/own"), loadHosts()]);
  Object.assign(caller, own);
  setHosts(hosts);
  drawHealth();
}

async function drawHealth() {
  fill(health, caller.scope && (await strip().catch((error) => badge("bad", error.message))));
}

function turnTo(name) {
  pages[current]?.draw.leave?.();
  fill(content);
  fill(trouble);
  fill(title, t(pages[name].title));
  document.title = title.textContent + " · RMQTT";
  main.removeAttribute("id");
  if (current) title.focus();
  current = name;
  window.scrollTo(0, 0);
}

async function show() {
  await followLink();
  clearTimeout(timer);
  const mine = ++drawing;
  const [asked, query] = location.hash.slice(1).split("?", 2);
  const name = Object.hasOwn(pages, asked) ? asked : "overview";
  if (name !== current) turnTo(name);
  const { draw } = pages[name];
  try {
    if (!caller.scope) await identify();
    drawMenu();
    fill(title, t(pages[name].title));
    const fresh = await draw(Object.fromEntries(new URLSearchParams(query)));
    if (mine !== drawing) return;
    fill(content, fresh);
    // the fields follow the address, also on the way back
    if (isNewAddress) content.querySelectorAll("form[role=search]:not(:focus-within)").forEach((form) => form.reset());
    isNewAddress = false;
    fill(trouble);
    main.id = "page-" + name;
  } catch (error) {
    if (mine !== drawing) return;
    if (error.status === 401) {
      caller.scope = caller.name = caller.kind = null;
      drawMenu();
      drawHealth();
      const ways = await signInPage(identify);
      if (mine !== drawing) return;
      fill(title, t("Sign in"));
      fill(trouble);
      return fill(content, ways);
    }
    fill(trouble, el("p", { class: "notice bad" }, error.message));
  }
  if (draw.seconds) timer = setTimeout(show, draw.seconds * 1000);
}

// The console has no colours by preference: these pages take the brightness of its text, and the height that it leaves.
function fitIntoConsole() {
  const [red, green, blue] = getComputedStyle(frameElement).color.match(/\d+/g).map(Number);
  document.documentElement.style.colorScheme = red + green + blue > 3 * 128 ? "dark" : "light";
  frameElement.style.height = `max(20rem, 100vh - ${Math.ceil(frameElement.getBoundingClientRect().top + parent.scrollY) + 30}px)`;
}

document.documentElement.lang = language;
document.documentElement.dir = direction;
document.getElementById("rmqtt").append(nav, el("div", { class: "beside" }, health, main));
if (isFramed && frameElement) fitIntoConsole();
window.addEventListener("hashchange", () => {
  isMenuOpen = false;
  isNewAddress = true;
  show();
});
window.addEventListener("refresh", show);
window.addEventListener("pagehide", () => pages[current]?.draw.leave?.());
setInterval(drawHealth, STRIP_MILLIS);
setInterval(() => caller.scope && loadHosts().then(setHosts), STRIP_MILLIS);
restorePage();
show();
