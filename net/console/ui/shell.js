// What surrounds every page: the navigation, who is signed in, and the theme.
import { root } from "./api.js";
import { fill, h } from "./dom.js";
import { icon } from "./icons.js";
import { button } from "./widgets.js";

/** @import {Page} from "./pages.js" */

const THEME_KEY = "waggle.theme";

export function applyTheme() {
  document.documentElement.dataset.theme = localStorage.getItem(THEME_KEY) ?? "system";
}

/** Switching back to the system's theme follows the system again. */
function switchTheme() {
  const opposite = matchMedia("(prefers-color-scheme: dark)").matches ? "light" : "dark";
  if (localStorage.getItem(THEME_KEY) === opposite) localStorage.removeItem(THEME_KEY);
  else localStorage.setItem(THEME_KEY, opposite);
  applyTheme();
}

export function brand() {
  return h("span", { class: "brand" }, h("img", { src: new URL("ui/logo.svg", root).href, alt: "", width: 26, height: 26 }), "Waggle");
}

/**
 * @param {object} options
 * @param {Page[]} options.pages
 * @param {import("./session.js").Identity} options.who
 * @param {string | undefined} options.actingFor
 * @param {string | null | undefined} options.actingName
 * @param {(tenant: undefined) => void} options.actFor
 * @param {(() => unknown) | undefined} options.signOut
 */
export function shell({ pages, who, actingFor, actingName, actFor, signOut }) {
  const links = new Map(pages.map((page) => [page, h("a", { href: `#/${page.name}` }, icon(page.icon), page.title)]));
  const sections = [...new Set(pages.map((page) => page.section))].map((section) => [
    h("p", { class: "section" }, section),
    ...pages.filter((page) => page.section === section).map((page) => links.get(page)),
  ]);
  const rights = who.permissions?.join(", ") ?? (signOut ? "" : "Full access");
  const account = h(
    "div",
    { class: "account" },
    h("div", { title: who.tenant && `Tenant ${who.tenant}` }, h("strong", {}, who.name), h("small", {}, rights)),
    button(icon("theme"), switchTheme, { class: "quiet square", "aria-label": "Switch theme", title: "Switch theme" }),
    signOut && button(icon("signOut"), signOut, { class: "quiet square", "aria-label": "Sign out", title: "Sign out" }),
  );
  const menu = button(icon("menu"), () => setMenu(menu.ariaExpanded !== "true"), { class: "quiet square menu", "aria-label": "Menu" });
  /** @param {boolean} open */
  const setMenu = (open) => menu.setAttribute("aria-expanded", String(open));
  const banner =
    actingFor &&
    h(
      "div",
      { class: "acting", role: "status" },
      h("span", {}, "Acting for tenant ", actingName && [h("strong", {}, h("bdi", {}, actingName)), " "], h("code", {}, actingFor)),
      button("Leave tenant", () => actFor(undefined)),
    );
  const main = h("main", { class: "stack", tabindex: -1 });
  const element = h(
    "div",
    { class: "shell" },
    button("Skip to content", () => main.focus(), { class: "skip" }),
    h("aside", {}, h("header", {}, brand(), menu), h("nav", { "aria-label": "Pages" }, sections), account),
    h("div", { class: "content" }, banner, main),
  );

  /**
   * @param {Page | undefined} current
   * @param {import("./dom.js").Content} content
   */
  function show(current, content) {
    for (const [page, link] of links) link.ariaCurrent = page === current ? "page" : null;
    setMenu(false);
    fill(main, content);
    main.focus({ preventScroll: true });
    window.scrollTo(0, 0);
  }

  return { element, show };
}
