// Scenarios of an operator who creates tenants and looks after them.
import assert from "node:assert/strict";
import { shows } from "./console.mjs";

const heading = (ui) => ui.page.getByRole("heading", { level: 1 }).allTextContents();

export async function createAndChange(ui, { login, name }) {
  await ui.signIn(login);
  await ui.follow("Tenants");
  await ui.showsText(/No tenants yet/);
  await ui.click("New tenant");
  await ui.fill("Name", "Acme");
  await ui.fill("Points", "5");
  await ui.fill("Storage, MiB", "1.5");
  await ui.fill("Requests per hour", "700");
  await ui.submit("Create");
  await ui.showsText(/Acme .* Storage 0 B of 1.5 MiB Points 0 of 5 .* Per hour 700/);

  await ui.click("Change limits");
  await ui.fill("Points", "2000000");
  await ui.fill("Requests per hour", "");
  const sent = ui.page.waitForRequest((request) => request.method() === "PUT");
  await ui.submit("Save");
  assert.deepEqual((await sent).postDataJSON(), { limits: { vector_count: 2_000_000, requests_per_hour: null } });
  await ui.showsText(/of 1.5 MiB Points 0 of 2,000,000/);
  await ui.click("Rename");
  await ui.fill("Name", name);
  await ui.submit("Rename tenant");
  await shows(() => heading(ui), [name]);

  await ui.follow("Tenants");
  await ui.click("New tenant");
  await ui.fill("Name", name);
  await ui.click("Create");
  await ui.showsError(/CONFLICT/);
  await ui.fill("Name", "Birch");
  await ui.submit("Create");
  await shows(() => heading(ui), ["Birch"]);
  await ui.follow("← All tenants");
  await ui.fill("Find by name or ID", "IMG SRC");
  await ui.showsColumn("Tenant", [name]);
  await ui.click(`Open ${name}`);
  await shows(() => ui.page.locator(".acting strong").allTextContents(), [name]);
  await ui.click("Leave tenant");

  await ui.follow("API keys");
  await ui.click("New key");
  await ui.fill("Name", "app");
  await ui.fill("Tenant", "Nobody");
  await ui.click("Create");
  await ui.showsError(/No tenant has the name or ID "Nobody"/);
  await ui.fill("Tenant", name);
  await ui.submit("Create");
  await ui.submit("Done");
  await ui.showsColumn("Tenant", [name]);
}

/** The figures are replaced on their way, since a test cannot choose how much CPU time a tenant takes. */
export async function listFits(ui, { login, name, cpu, folder }) {
  const { page } = ui;
  const replaceFigures = (route, figures) =>
    page.route(`**${route}?*`, async (request) => {
      const body = await (await request.fetch()).json();
      await request.fulfill({ json: { ...body, tenants: body.tenants.map((tenant, index) => ({ ...tenant, ...figures(index) })) } });
    });
  const large = 1023 * 2 ** 30;
  await replaceFigures("/cluster/costs", (index) => ({ total_cpu_us: cpu[index][0], memory_bytes: large, disk_bytes: large }));
  await replaceFigures("/cluster/tenants", () => ({ vectors: 123_456_789, collections: 1000, storage_quota_bytes: large, offloaded_bytes: large }));
  await ui.signIn(login);
  await ui.follow("Tenants");
  await ui.choose("Sort by", "CPU time");
  await ui.showsColumn("CPU time", cpu.map(([, text]) => text).toReversed());

  for (const width of [1000, 1280, 1366, 1440]) {
    await page.setViewportSize({ width, height: 800 });
    await page.screenshot({ path: `${folder}/large-tenants-${width}.png` });
    const edges = await page.locator("tbody button").evaluateAll((all) => all.map((one) => one.getBoundingClientRect().right));
    assert(edges.length === 2 * cpu.length && Math.max(...edges) <= width, `buttons end at ${edges} of ${width}`);
    if (width >= 1280) assert.equal(await page.locator(".table").evaluate((table) => table.scrollWidth - table.clientWidth), 0, `at ${width}`);
  }
  const cell = await page.getByRole("row").filter({ hasText: name }).locator("[data-title=Memory]").boundingBox();
  await page.mouse.click(cell.x + cell.width / 2, cell.y + cell.height / 2);
  await shows(() => heading(ui), [name]);
}

export async function daysAndAudit(ui, { login, key, named, unnamed }) {
  const days = () => Promise.all(["Inserted", "Points held"].map(async (title) => (await ui.column(title, ui.card("By day")))[0]));
  await ui.signIn(key);
  await ui.follow("Usage");
  await shows(days, ["12", "12"]);
  await ui.signOut();

  await ui.signIn(login);
  for (const tenant of [unnamed, named]) {
    await ui.open(`#/tenants/${tenant}`);
    await ui.showsText(new RegExp(tenant));
    await ui.click("Suspend");
    await ui.submit("Suspend tenant");
    await ui.showsText(/State Suspended/);
  }
  await shows(days, ["12", "12"]);
  await ui.click("Resume");
  await ui.page.getByRole("button", { name: "Suspend" }).waitFor();

  async function filter(fields) {
    for (const label of ["Action", "Actor", "Tenant"]) await ui.fill(label, fields[label] ?? "");
    await ui.click("Apply");
  }
  await ui.follow("Audit log");
  await filter({ Action: "suspend" });
  await ui.showsColumn("Tenant", ["Acme", unnamed.slice(0, 8)]);
  await ui.showsColumn("Action", ["tenant.suspend", "tenant.suspend"]);
  const [actor] = await ui.column("Actor");
  for (const shown of await ui.column("Tenant")) {
    await filter({ Action: "tenant.suspend", Tenant: shown });
    await ui.showsColumn("Tenant", [shown]);
  }
  await filter({ Action: await ui.page.getByLabel("Action").getAttribute("placeholder") });
  await ui.showsColumn("Target", ["old"]);
  for (const shown of [actor, actor.split(" ").at(-1)]) {
    await filter({ Action: "resume", Actor: shown });
    await ui.showsColumn("Action", ["tenant.resume"]);
    await filter({ Action: "delete", Actor: shown });
    await ui.showsText(/No records/);
  }
  await filter({ Tenant: "Nobody" });
  await ui.showsError(/No tenant has the name or ID "Nobody"/);
}

export async function hubCreatesTenants(ui, { key }) {
  await ui.signIn(key);
  await ui.follow("Tenants");
  await ui.showsText(/By usage/);
  assert.equal(await ui.page.getByRole("button", { name: "New tenant" }).count(), 0);
}
