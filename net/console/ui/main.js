// Signs in, and shows the page that the address names: #/collections/NAME/points?query.
import { ApiError, Client, path } from "./api.js";
import { closeDialogs, toasts } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { signInPage } from "./page_sign_in.js";
import { PAGES, probeAccess } from "./pages.js";
import { identify, loadSession, saveSession, SHORT_DEADLINE } from "./session.js";
import { applyTheme, shell } from "./shell.js";
import { button, emptyState, errorState, loadingState } from "./widgets.js";

/** @import {Content} from "./dom.js" */
/** @import {Session} from "./session.js" */

/** Aborted when the screen is replaced, which ends its listeners, requests and polling. */
let screen = new AbortController();

/** @param {Content} content */
function replaceScreen(content) {
  screen.abort();
  screen = new AbortController();
  closeDialogs();
  fill(toasts);
  fill(document.body, content, toasts);
  return screen.signal;
}

/** @param {unknown} [reason] */
function showSignIn(reason) {
  saveSession({});
  document.title = "Sign in · Waggle";
  replaceScreen(signInPage(enter, reason));
  /** @type {HTMLElement | null} */ (document.querySelector("input[required]"))?.focus();
}

/** @param {Session} session */
async function signOut(session) {
  saveSession({});
  const logout = session.isLogin ? new Client({ token: session.token }).post("/auth/logout") : Promise.resolve();
  history.replaceState(null, "", "#/");
  replaceScreen(h("main", { class: "centered" }, loadingState()));
  showSignIn(await logout.then(() => undefined, (error) => new Error(`The token stays valid until it expires. ${error.message}`)));
}

function readAddress() {
  const [, route = "", query] = /^#?\/?([^?]*)\??(.*)/.exec(location.hash) ?? [];
  try {
    return { segments: route.split("/").filter(Boolean).map(decodeURIComponent), query: new URLSearchParams(query) };
  } catch {
    return { segments: [route], query: new URLSearchParams() };
  }
}

/**
 * The banner can do with the id, so a failure is no reason to stop.
 * @param {Client} api
 * @param {string} tenant
 */
async function nameOf(api, tenant) {
  /** @type {Api.Tenant | undefined} */
  const found = await api.send("GET", path`/cluster/tenants/${tenant}`, { headers: SHORT_DEADLINE }).catch(() => undefined);
  return found?.name;
}

/**
 * Throws if the node does not accept the session.
 * @param {Session} session
 */
async function enter(session) {
  const { token, actingFor } = session;
  const who = await identify(new Client({ token }), session);
  const access = await probeAccess(who, new Client({ token, actingFor }), new Client({ token }));
  const actingName = actingFor && (await nameOf(new Client({ token }), actingFor));
  saveSession(session);
  const pages = PAGES.filter((page) => page.needs.some((need) => access.has(need)));
  /** @param {string | undefined} tenant */
  const actFor = (tenant) => {
    saveSession({ ...session, actingFor: tenant });
    history.pushState(null, "", tenant ? "#/collections" : "#/tenants");
    void start();
  };
  const frame = shell({ pages, who, actingFor, actingName, actFor, signOut: token ? () => signOut(session) : undefined });
  const screenSignal = replaceScreen(frame.element);
  let visit = new AbortController();

  function showPage() {
    visit.abort();
    visit = new AbortController();
    closeDialogs();
    const signal = AbortSignal.any([screenSignal, visit.signal]);
    const settings = { token, signal, onUnauthenticated: (/** @type {ApiError} */ error) => screenSignal.aborted || showSignIn(error) };
    const clients = { api: new Client({ ...settings, actingFor }), operatorApi: new Client(settings) };
    const { segments: [name, ...segments], query } = readAddress();
    const page = name ? pages.find((one) => one.name === name) : pages[0];
    document.title = `${segments[0] ?? page?.title ?? "Not available"} · Waggle`;
    const unavailable = () =>
      pages.length === 0
        ? emptyState("key", "This key cannot use the console", "It is for MCP, or for functions that no page calls. Sign in with a key that may read.")
        : emptyState("warning", "This page is not available", "It does not exist on this node, or your credential may not use it.");
    frame.show(page, page ? page.render({ ...clients, who, access, actingFor, actFor, segments, query, signal, sessionSignal: screenSignal }) : unavailable());
  }

  window.addEventListener("hashchange", showPage, { signal: screenSignal });
  showPage();
}

async function start() {
  const session = loadSession();
  replaceScreen(h("main", { class: "centered" }, loadingState()));
  try {
    await enter(session);
  } catch (error) {
    if (error instanceof ApiError && error.status === 401) showSignIn(session.token && error);
    else replaceScreen(h("main", { class: "centered" }, errorState(error, start), session.token && button("Sign out", () => signOut(session))));
  }
}

applyTheme();
if (typeof JSON.rawJSON === "function") void start();
else replaceScreen(h("main", { class: "centered" }, errorState("This browser would round 64-bit integers. Use Chrome 123, Firefox 135, Safari 18.4 or later.")));
