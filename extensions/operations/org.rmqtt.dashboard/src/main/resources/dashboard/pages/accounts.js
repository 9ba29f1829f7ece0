// The operators' local accounts, and who is signed in.
import { call, caller, get, withQuery } from "../api.js";
import { time } from "../format.js";
import { ask, button, choice, field, form, risky, tell } from "../forms.js";
import { pagedList } from "../lists.js";
import { newPassword } from "../login.js";
import { SCOPES } from "./tokens.js";
import { actions, group, heading, keyed, missing } from "../views.js";
import { t } from "../words.js";

const nameField = () => field("name", "Name", { required: true, autocomplete: "off", autocapitalize: "none" });

async function change(method, path, body) {
  const { errors } = await call(method, path, body);
  if (errors.length) tell(t("Unreachable nodes apply this change when it reaches them."), missing(errors));
}

function accountRow({ name, scope, changed }) {
  const save = async (entered) => {
    await change("POST", "/accounts", { name, ...entered });
    if (name === caller.name) caller.scope = null;
  };
  const buttons = actions(
    button("Edit", () => ask(t("Edit {0}", name), "Save", save, choice("scope", "Scope", SCOPES, scope))),
    button("Change password", () => ask(t("Change the password of {0}?", name), "Save", save, newPassword("password", "New password"))),
    risky("Remove", t("Remove the account {0}? Its logins end on all nodes.", name), () => change("DELETE", withQuery("/accounts", { name }))),
  );
  return [name, scope, time(changed), buttons];
}

function loginRow({ name, scope, since, until }) {
  const end = risky("End logins", t("Sign {0} out of all browsers?", name), () => change("DELETE", withQuery("/logins", { name })));
  return keyed(name + since, [name, scope, time(since), time(until), end]);
}

export async function accounts() {
  const [all, logins] = await Promise.all([get("/accounts"), get("/logins")]);
  const create = async (entered, pressed) => {
    if (all.some((each) => each.name === entered.name)) throw new Error(t("The account {0} already exists.", entered.name));
    await change("POST", "/accounts", entered);
    pressed.form.reset();
  };
  const text = (each) => [each.name, each.scope];
  return [
    group("Create an account for all nodes", form("Create", [nameField(), choice("scope", "Scope", SCOPES), newPassword("password", "Password")], create)),
    pagedList({ name: "accounts", items: all, text, heads: ["Name", "Scope", "Since", ""], row: accountRow }),
    heading("Signed in"),
    pagedList({ name: "logins", items: logins, text, heads: ["Name", "Scope", "Since", "Until", ""], row: loginRow }),
  ];
}
