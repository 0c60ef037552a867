// Signing in with an API key, or as a local user.
import { ApiError, Client } from "./api.js";
import { fill, h } from "./dom.js";
import { field, form, input, segmented, submitButton } from "./forms.js";
import { brand } from "./shell.js";
import { errorState } from "./widgets.js";

/**
 * @param {string} username
 * @param {string} password
 */
async function logIn(username, password) {
  try {
    /** @type {{access_token: string}} */
    const login = await new Client({}).post("/auth/login", { username, password });
    return { token: login.access_token, isLogin: true };
  } catch (error) {
    // Without local users the route is not public.
    if (error instanceof ApiError && error.code === "AUTH_MISSING_KEY")
      throw new Error("This node has no local users. Sign in with an API key.", { cause: error });
    throw error;
  }
}

/**
 * @param {(session: import("./session.js").Session) => Promise<void>} enter
 * @param {unknown} reason why the last session ended
 */
export function signInPage(enter, reason) {
  const key = input({ type: "password", required: true, pattern: "\\s*[!-~]+\\s*", title: "A key has only visible ASCII characters" });
  const username = input({ required: true, autocomplete: "username", autocapitalize: "off" });
  const password = input({ type: "password", required: true, autocomplete: "current-password" });
  const byKey = form(
    "stack",
    () => enter({ token: key.value.trim() }),
    field("API key", key, "It is kept in this tab only, and sent only to this node."),
    submitButton("Sign in"),
  );
  const byPassword = form(
    "stack",
    async () => enter(await logIn(username.value, password.value)),
    [field("User name", username), field("Password", password)],
    submitButton("Sign in"),
  );
  const chosen = h("div", {}, byKey);
  const methods = segmented("Sign-in method", [["key", "Key"], ["user", "Local user"]], "key", (method) =>
    fill(chosen, method === "key" ? byKey : byPassword),
  );
  const panel = h("div", { class: "card padded stack" }, h("h1", {}, "Sign in"), Boolean(reason) && errorState(reason), methods, chosen);
  return h("main", { class: "centered sign-in" }, brand(), panel);
}
