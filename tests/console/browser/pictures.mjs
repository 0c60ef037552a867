// Every page in light, in dark and in a narrow window.
import assert from "node:assert/strict";
import { shows } from "./console.mjs";

const VIEWS = [
  ["dark", "dark", { width: 1280, height: 800 }],
  ["narrow", "light", { width: 375, height: 800 }],
  ["light", "light", { width: 1280, height: 800 }],
];

/** Also checks that the page shows no error, labels its controls and fits each window. */
export async function takePictures(ui, folder, name, ready) {
  const { page } = ui;
  await ui.showsText(ready);
  await shows(() => page.locator(".loading, [aria-busy]").count(), 0);
  assert.deepEqual(await page.getByRole("alert").allInnerTexts(), [], name);
  const unlabelled = await page.locator("input, select, textarea, button").evaluateAll((controls) =>
    controls.filter((one) => !one.ariaLabel && one.labels.length === 0 && !(one.matches("button") && one.textContent)).map((one) => one.className + one.tagName),
  );
  assert.deepEqual(unlabelled, [], name);
  await page.mouse.move(0, 0);
  for (const [view, colorScheme, size] of VIEWS) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(size);
    await page.screenshot({ path: `${folder}/${name}-${view}.png`, fullPage: view === "narrow" && (await page.getByRole("dialog").count()) === 0 });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), size.width, `${name} in ${view}`);
  }
}

export async function everyPage(ui, { login, tenant, key, folder }) {
  const { page } = ui;
  const picture = (name, ready) => takePictures(ui, folder, name, ready);

  async function visit(name, address, ready) {
    await ui.open(`#/${address}`);
    await picture(name, ready);
  }

  await ui.open();
  await picture("sign-in", /Sign in/);
  await ui.signIn(login);
  await visit("nodes", "nodes", /Members/);
  await visit("replication", "replication", /Entries behind/);
  await visit("jobs", "jobs", /Completed/);
  await visit("audit", "audit", /Page 1/);
  await visit("tenants", "tenants", /By usage/);
  await ui.click("New tenant");
  await picture("new-tenant", /Graph storage/);
  await ui.submit("Cancel");
  await ui.follow(tenant);
  await picture("tenant", /By day/);
  await ui.click("Open");
  await picture("collections", /All collections/);
  await ui.click("New collection");
  await picture("new-collection", /Quantization/);
  await ui.submit("Cancel");
  await ui.signOut();
  await ui.signIn(key);
  await visit("points", "collections/articles", /1–25/);
  await ui.click("Point 1");
  await picture("point", /Find similar/);
  await ui.follow("Find similar");
  await ui.showsText(/10 results/);
  await ui.fill("Limit", "5");
  await ui.click("Explain", "checkbox");
  await ui.click("Search");
  await picture("search", /Query plan/);
  await visit("plot", "collections/articles/plot", /variance/);
  await visit("settings", "collections/products/settings", /Data type/);
  await ui.open("#/graph");
  await ui.click("Run");
  await picture("graph", /Double-click a node/);
  await visit("backups", "backups", /Stored backups/);
  await visit("usage", "usage", /Storage by collection/);
  await visit("keys", "keys", /website/);

  await page.setViewportSize({ width: 375, height: 800 });
  assert.deepEqual(await ui.pages(), []);
  await ui.click("Menu");
  await ui.follow("Usage");
  await ui.showsText(/Request rate/);
}
