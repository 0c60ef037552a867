// Scenarios of credentials, keys, usage and backups.
import assert from "node:assert/strict";
import { shows } from "./console.mjs";

export async function keys(ui, { key }) {
  const takeSecret = async () => {
    const secret = await ui.page.locator(".secret").textContent();
    await ui.submit("Done");
    await shows(async () => (await ui.page.content()).includes(secret), false);
    return secret;
  };
  const create = async (name) => {
    await ui.click("New key");
    await ui.fill("Name", name);
    await ui.fill("Collections", "docs\n");
    await ui.submit("Create");
    return takeSecret();
  };
  await ui.signIn(key);
  await ui.follow("API keys");
  const [created, revoked] = [await create("reader"), await create("leaked")];
  await ui.click("Revoke leaked");
  await ui.submit("Revoke key");
  await ui.click("Rotate reader");
  await ui.submit("Rotate key");
  const rotated = await takeSecret();
  await shows(async () => (await ui.column("Status")).sort(), ["Active", "Active", "Deprecated"]);
  return { created, rotated, revoked };
}

export async function keysBesideHub(ui, { key, login, tenant }) {
  const offersNoKey = async () => {
    await ui.follow("API keys");
    await ui.showsText(/HiveHub issues this tenant's keys/);
    assert.equal(await ui.page.getByRole("button", { name: "New key" }).count(), 0);
  };
  await ui.signIn(key);
  await offersNoKey();
  await ui.signOut();

  await ui.signIn(login);
  await ui.follow("API keys");
  await ui.click("New key");
  await ui.fill("Name", "monitoring");
  await ui.submit("Create");
  await ui.submit("Done");
  await ui.follow("Tenants");
  await ui.click(`Open ${tenant}`);
  await ui.page.getByRole("button", { name: "Leave tenant" }).waitFor();
  await offersNoKey();
}

export async function usageAndBackups(ui, { key, download }) {
  const { page } = ui;
  const jobsAreDone = (count) => ui.showsColumn("State", Array(count).fill("Completed"));
  await ui.signIn(key);
  await ui.follow("Usage");
  await ui.showsText(/Points 49 of 200 Collections 1 of 10 .* 50 inserted, 1 deleted/);
  await ui.showsText(/Graph nodes 0 of 70 Graph relationships 0 No limit/);
  await ui.showsText(/Backups and snapshots take the other [1-9]/);
  assert.equal(await page.getByRole("meter", { name: "Points" }).getAttribute("aria-valuenow"), "25");

  await ui.follow("Backups");
  await ui.showsText(/Every 8,000 hours/);
  await ui.click("New backup");
  await ui.fill("Name", "second");
  await ui.submit("Back up");
  await jobsAreDone(2);
  await ui.click("Verify second");
  await ui.showsText(/second is intact/);
  await ui.click("Restore second");
  await ui.choose("Existing collections", "Keep them, and restore under new names");
  await ui.submit("Restore");
  await jobsAreDone(3);
  await ui.click("Restore first");
  await ui.submit("Restore");
  await ui.showsText(/Skipped, because they exist: articles/);
  await ui.click("Restore first");
  await ui.choose("Existing collections", "Overwrite them");
  await ui.submit("Restore");
  await ui.submit("Overwrite");
  await jobsAreDone(5);

  const [file] = await Promise.all([page.waitForEvent("download"), ui.click("Download first")]);
  assert.match(file.suggestedFilename(), /\.backup\.gz$/);
  await file.saveAs(download);
  await ui.click("Delete first");
  await ui.submit("Delete backup");
  await ui.showsColumn("Name", ["second"]);
  await ui.follow("Jobs");
  await ui.showsColumn("Job", ["Restore", "Restore", "Restore", "Backup", "Backup"], ui.card("Data jobs"));
}

export async function restoreWhatIsMissing(ui, { key, only }) {
  await ui.signIn(key);
  await ui.follow("Backups");
  await ui.click("Restore daily");
  if (only) await ui.choose("What to restore", only);
  await ui.submit("Restore");
  await ui.showsColumn("State", Array(only ? 2 : 3).fill("Completed"));
}

export async function pagesOfKeys(ui, given) {
  const shown = [];
  for (const key of given.keys) {
    await ui.signIn(key);
    shown.push(await ui.pages());
    await ui.signOut();
  }
  return shown;
}

export async function readOnlyUser(ui, { login }) {
  const { page } = ui;
  await ui.signIn(login);
  await ui.showsColumn("Name", ["articles"]);
  assert.equal(await page.getByRole("button", { name: "New collection" }).count(), 0);
  await ui.follow("articles");
  await ui.click("Point 1");
  await page.getByRole("link", { name: "Find similar" }).waitFor();
  assert.equal(await page.getByRole("button", { name: /Edit|Delete/ }).count(), 0);
  await ui.open("#/collections/articles/documents");
  await ui.showsText(/No documents yet/);
  assert.equal(await page.getByRole("button", { name: /Choose/ }).count(), 0);
  await ui.open("#/keys");
  await ui.showsText(/This page is not available/);

  const { token } = await page.evaluate(() => JSON.parse(sessionStorage.getItem("waggle.session")));
  const status = async () => (await fetch(`${ui.url}/collections`, { headers: { Authorization: `Bearer ${token}` } })).status;
  assert.equal(await status(), 200);
  await ui.signOut();
  assert.equal(await status(), 401);
}

/** The key may write to `notes`, and read `articles`. */
export async function limitedKeys(ui, { scoped, forMcp }) {
  const { page } = ui;
  await ui.signIn(scoped);
  await ui.showsColumn("Name", ["articles", "notes"]);
  assert.equal(await page.getByRole("button", { name: "New collection" }).count(), 0);
  for (const [collection, mayAdd] of [["articles", false], ["notes", true]]) {
    await ui.open(`#/collections/${collection}/documents`);
    await ui.showsText(new RegExp(`All collections ${collection} .*No documents yet`));
    assert.equal((await page.getByRole("button", { name: /Choose/ }).count()) > 0, mayAdd);
  }
  await ui.signOut();
  await ui.signIn(forMcp);
  await ui.showsText(/This key cannot use the console/);
}

export async function noLocalUsers(ui) {
  await ui.open();
  await ui.click("Local user", "radio");
  await ui.fill("User name", "root");
  await ui.fill("Password", "a long password");
  await ui.click("Sign in");
  await ui.showsError(/no local users/);
}

export async function failuresAndKeyboard(ui, { key, keyId }) {
  const { page } = ui;
  const focused = () => page.evaluate(() => document.activeElement.getAttribute("aria-label") ?? document.activeElement.textContent);
  const tabTo = (label) => shows(() => page.keyboard.press("Tab").then(focused), label);

  await ui.open();
  await page.getByLabel("API key").waitFor();
  await page.keyboard.type(`${key}\n`);
  await ui.showsColumn("Name", ["articles"]);
  await tabTo("articles");
  await page.keyboard.press("Enter");
  await ui.showsText(/1–6 of 6/);
  await tabTo("Point 2");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog", { name: "Point 2" }).waitFor();
  await page.keyboard.press("Escape");
  await shows(focused, "Point 2");

  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const light = await background();
  await ui.click("Switch theme");
  await page.reload();
  await ui.showsText(/1–6 of 6/);
  assert.notEqual(await background(), light);

  const pending = new Promise((hold) => page.route("**/hub/usage/quota", hold, { times: 1 }));
  await ui.follow("Usage");
  await ui.showsText(/Loading…/);
  await (await pending).abort();
  await ui.showsError(/did not respond/);
  await ui.click("Retry");
  await ui.showsText(/Points 6 of 100,000/);

  await fetch(`${ui.url}/auth/keys/${keyId}`, { method: "DELETE", headers: { Authorization: `Bearer ${key}` } });
  await ui.click("Refresh");
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  await ui.showsError(/AUTH_INVALID_KEY/);
}
