// The console as a user sees it: controls are found by their role and label.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

export const PATIENCE_MS = 90_000;

/** Waits until `read` returns `expected`, or a text that matches it. */
export async function shows(read, expected) {
  const deadline = Date.now() + PATIENCE_MS;
  for (;;) {
    const actual = await read();
    try {
      return expected instanceof RegExp ? assert.match(actual, expected) : assert.deepEqual(actual, expected);
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
    await sleep(100);
  }
}

export class Console {
  constructor(page, url) {
    this.page = page;
    this.url = url;
  }

  /** The topmost dialog, or else the page. */
  async #front() {
    const dialogs = this.page.getByRole("dialog");
    return (await dialogs.count()) > 0 ? dialogs.last() : this.page;
  }

  open(address = "") {
    return this.page.goto(`${this.url}/ui${address}`);
  }

  async click(name, role = "button") {
    await (await this.#front()).getByRole(role, { name, exact: true }).click();
  }

  follow(name) {
    return this.click(name, "link");
  }

  async fill(label, text) {
    await (await this.#front()).getByLabel(label, { exact: true }).fill(text);
  }

  async choose(label, option) {
    await (await this.#front()).getByLabel(label, { exact: true }).selectOption({ label: option });
  }

  /** Clicks the button of a dialog, and waits for that dialog to close. */
  async submit(name) {
    const dialog = await (await this.#front()).elementHandle();
    await this.click(name);
    await dialog.waitForElementState("hidden");
  }

  /** With a key, or with [user name, password]. */
  async signIn(credential) {
    await this.open();
    if (Array.isArray(credential)) {
      await this.click("Local user", "radio");
      await this.fill("User name", credential[0]);
      await this.fill("Password", credential[1]);
    } else {
      await this.fill("API key", credential);
    }
    await this.click("Sign in");
    await this.page.getByRole("button", { name: "Sign out" }).waitFor();
  }

  async signOut() {
    await this.click("Sign out");
    await this.page.getByRole("heading", { name: "Sign in" }).waitFor();
  }

  pages() {
    return this.page.getByRole("navigation", { name: "Pages" }).getByRole("link").allTextContents();
  }

  card(title) {
    return this.page.getByRole("region", { name: title, exact: true });
  }

  /** A column's cells, without their second lines. */
  column(title, within = this.page) {
    return within.locator("table").evaluateAll((tables, wanted) => {
      return tables.flatMap((table) => {
        const index = [...table.rows[0].cells].findIndex((cell) => cell.textContent === wanted);
        return index < 0 ? [] : [...table.tBodies[0].rows].map((row) => row.cells[index].innerText.split("\n")[0]);
      });
    }, title);
  }

  showsColumn(title, expected, within) {
    return shows(() => this.column(title, within), expected);
  }

  /** The ids of a search's results, as passages or in a table. */
  showsResults(expected) {
    const points = this.card("Results").getByRole("button", { name: /^Point / });
    return shows(() => points.evaluateAll((all) => all.map((one) => one.ariaLabel.slice("Point ".length))), expected);
  }

  /** Anywhere on the page, with each run of white space as one space. */
  showsText(pattern) {
    return shows(async () => (await this.page.locator("body").innerText()).replace(/\s+/g, " "), pattern);
  }

  showsError(pattern) {
    return shows(async () => (await this.page.getByRole("alert").allInnerTexts()).join("\n"), pattern);
  }
}
