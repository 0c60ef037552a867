// node run.mjs MODULE FUNCTION < given.json: runs one scenario in Chromium, and prints its result as JSON.
// Any scenario fails if the page throws, violates its policy, asks another origin or puts a credential into an address.
import assert from "node:assert/strict";
import { json } from "node:stream/consumers";
import { chromium } from "playwright-core";
import { Console, PATIENCE_MS } from "./console.mjs";

const [module, name] = process.argv.slice(2);
const given = await json(process.stdin);
const browser = await chromium.launch({ executablePath: given.chromium, args: ["--disable-background-networking", "--disable-lcd-text"] });
const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" });
page.setDefaultTimeout(PATIENCE_MS);

const faults = [];
page.on("pageerror", (error) => faults.push(`throws ${error.stack}`));
page.on("dialog", (dialog) => faults.push(`alerts ${dialog.message()}`));
// Chromium logs policy violations here, and also every response with an error status.
page.on("console", (message) => {
  if (message.type() !== "verbose" && !message.text().startsWith("Failed to load resource")) faults.push(`logs ${message.text()}`);
});
page.on("request", (request) => {
  const url = new URL(request.url());
  if (url.origin !== given.url || /wk_|hh_|eyJ\w+\.|logo.svg\?injected/.test(url.href)) faults.push(`asks ${url}`);
});

try {
  const scenario = (await import(`./${module}.mjs`))[name];
  const result = await scenario(new Console(page, given.url), given);
  assert.deepEqual(faults, []);
  console.log(JSON.stringify(result ?? null));
} catch (error) {
  console.error(faults.join("\n"), "\nThe page shows:\n", (await page.locator("body").innerText()).slice(0, 3000));
  throw error;
} finally {
  await browser.close();
}
