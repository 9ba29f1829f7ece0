// Signing in and out. A login is a cookie that scripts cannot read.
import { caller, prefix, send, token } from "./api.js";
import { el } from "./dom.js";
import { ask, button, field, form } from "./forms.js";
import { warning } from "./views.js";
import { t } from "./words.js";

const RETURN_TO = "rmqtt.return";
const LINK = "#sign-in=";
let linkProblem = "";

export const newPassword = (name, text) => field(name, text, { type: "password", autocomplete: "new-password", minlength: 8, required: true });
const currentPassword = () => field("password", "Password", { type: "password", autocomplete: "current-password", required: true });

async function signIn(credentials) {
  await send("POST", "/login", credentials);
  token.set("");
}

// Uses the code of a sign-in link, if the address has one, and removes it from the address.
export async function followLink() {
  if (!location.hash.startsWith(LINK)) return;
  const code = location.hash.slice(LINK.length);
  history.replaceState(null, "", "#overview");
  try {
    await send("POST", "/login/link", { code });
    token.set("");
    caller.scope = null;
    linkProblem = "";
  } catch (error) {
    linkProblem = error.status === 401 ? t("This link has expired or was already used.") : error.message;
  }
}

export async function signOut() {
  if (!token.get()) await send("DELETE", "/login");
  token.set("");
}

async function singleSignOn() {
  const { url } = await send("POST", "/login/sso", { prefix });
  token.set("");
  sessionStorage.setItem(RETURN_TO, location.hash);
  // providers refuse to be shown in a frame
  top.location.href = url;
}

// Returns to the page at which a single sign-on began.
export function restorePage() {
  const page = sessionStorage.getItem(RETURN_TO);
  sessionStorage.removeItem(RETURN_TO);
  if (page && !location.hash) history.replaceState(null, "", page);
}

// The ways to sign in that this node offers. `identify` asks who the caller is now.
export async function signInPage(identify) {
  // A node that is starting may not have this route yet.
  const { accounts, sso } = await send("GET", "/login").catch(() => ({}));
  const confirm = (problem) =>
    identify().catch((error) => {
      throw error.status === 401 ? new Error(problem) : error;
    });
  const withAccount = (entered) => signIn({ ...entered, name: entered.name.trim() }).then(() => confirm(t("The browser has not accepted the login cookie.")));
  const withToken = (entered) => {
    token.set(entered.token.trim());
    return confirm(t("This token is invalid or has expired."));
  };
  const name = field("name", "Name", { autocomplete: "username", autocapitalize: "none", required: true });
  const card = (key, content) => el("section", { class: "card sign-in", "data-key": key }, content);
  const hint = t("Run {0} on the broker's machine for a link that signs you in, or enter the token from the file {1} in its data directory.", "rmqttd dashboard", "admin-token");
  return [
    Boolean(linkProblem) && warning(linkProblem),
    Boolean(sso) && card("sso", form("Sign in with single sign-on", [], singleSignOn)),
    Boolean(accounts) && card("account", form("Sign in", [name, currentPassword()], withAccount)),
    card("token", [el("p", { class: "soft" }, hint), form("Sign in", field("token", "HTTP API token", { type: "password", autocomplete: "off" }), withToken)]),
  ];
}

function changePassword() {
  const fields = [currentPassword(), newPassword("new_password", "New password")];
  ask(t("Change the password of {0}?", caller.name), "Save", (entered) => signIn({ name: caller.name, ...entered }), fields);
}

// The part of the menu that shows who is signed in.
export function identity(leave) {
  if (!caller.name) return null;
  const who = el("p", { class: "who" }, el("b", {}, caller.name), el("br"), el("span", { class: "soft" }, caller.scope));
  return el("div", { class: "part" }, who, button("Sign out", leave), caller.kind === "account" && button("Change password", changePassword));
}
