// Scenarios of an operator.
import assert from "node:assert/strict";
import { shows } from "./console.mjs";

const distinct = (values) => [...new Set(values)].sort();

export async function tenantsAndAudit(ui, { login, bySize }) {
  const [largest, middle, smallest] = bySize;
  const ofOperator = ["Nodes", "Replication", "Tenants", "Jobs", "API keys", "Audit log"];
  await ui.signIn(login);
  assert.deepEqual(await ui.pages(), ofOperator);
  await ui.follow("Tenants");
  await ui.showsColumn("Tenant", bySize);
  await ui.showsColumn("Points", ["780", "304", "60"]);
  await ui.choose("Sort by", "Collections");
  await shows(async () => (await ui.column("Tenant"))[0], middle);
  await ui.fill("Find by name or ID", largest.slice(0, 8));
  await ui.showsColumn("Tenant", [largest]);
  // A refresh that ends while the user types keeps the focus and the selection.
  await ui.page.keyboard.press("Control+A");
  await ui.page.getByRole("button", { name: "Refresh" }).dispatchEvent("click");
  await shows(() => ui.page.locator("[aria-busy=true]").count(), 0);
  await ui.page.keyboard.type(largest.slice(0, 6));
  assert.equal(await ui.page.getByLabel("Find by name or ID").inputValue(), largest.slice(0, 6));
  await ui.click(`Suspend ${largest}`);
  await ui.submit("Suspend tenant");
  await ui.showsColumn("State", ["Suspended"]);
  await ui.click(`Resume ${largest}`);
  await ui.fill("Find by name or ID", "");
  await ui.page.getByRole("button", { name: `Suspend ${largest}` }).waitFor();
  await ui.click(`Suspend ${smallest}`);
  await ui.submit("Suspend tenant");

  await ui.click(`Open ${middle}`);
  await ui.showsText(new RegExp(`Acting for tenant ${middle}`));
  await ui.showsColumn("Name", ["articles", "products"]);
  await ui.click("New collection");
  await ui.fill("Name", "made_by_operator");
  await ui.submit("Create");
  await ui.showsText(/No points yet/);
  await ui.follow("API keys");
  await ui.showsColumn("Name", ["admin"]);
  await ui.click("New key");
  await ui.fill("Name", "made by operator");
  await ui.submit("Create");
  await ui.submit("Done");
  await ui.click("Leave tenant");
  await shows(() => ui.pages(), ofOperator);
  await ui.follow("API keys");
  await ui.click("New key");
  await ui.fill("Name", "made by operator");
  await ui.fill("Tenant", largest);
  await ui.submit("Create");
  await ui.submit("Done");

  await ui.follow("Audit log");
  await ui.showsText(/Page 1/);
  assert(!(await ui.column("Action")).includes("console"));
  const newest = await ui.page.locator("tbody time").last().getAttribute("datetime");
  await ui.click("Older");
  await ui.showsText(/Page 2/);
  assert((await ui.page.locator("tbody time").first().getAttribute("datetime")) <= newest);
  await ui.fill("Action", "delete_collection");
  await ui.fill("Tenant", smallest);
  await ui.click("Apply");
  await ui.showsColumn("Target", ["absent"]);
  await ui.page.locator("tbody time").click();
  await ui.showsText(/"status": 404/);
  await ui.submit("Close");
  await ui.fill("To", "2001-01-01T00:00");
  await ui.click("Apply");
  await ui.showsText(/No records/);
  for (const [label, text] of [["To", ""], ["Tenant", ""], ["Action", "console"]]) await ui.fill(label, text);
  await ui.click("Show probes and console files", "checkbox");
  await shows(async () => distinct(await ui.column("Action")), ["console"]);
}

export async function nodesAndJobs(ui, { login }) {
  await ui.signIn(login);
  await ui.showsColumn("Node", ["n1", "n2", "n3"]);
  await ui.showsText(/Health Healthy Nodes up 3 of 3 Tenants 3/);
  await shows(async () => (await ui.column("Role")).sort(), ["Follower", "Follower", "Leader"]);

  await ui.follow("Replication");
  await ui.showsColumn("Group", ["0", "1", "2", "3"]);
  await ui.showsColumn("State", Array(4).fill("Healthy"));
  await ui.showsColumn("Entries behind", ["0", "0"]);

  await ui.follow("Jobs");
  await ui.click("Back up cluster");
  await ui.submit("Start backup");
  await ui.showsText(/Cluster backup \S+ Completed 100%/);

  await ui.follow("Nodes");
  await ui.click("Drain n2");
  await ui.submit("Drain node");
  await ui.showsColumn("Status", ["Active", "Draining", "Active"]);
  await ui.click("End drain of n2");
  await ui.showsColumn("Status", ["Active", "Active", "Active"]);
}

export async function oneNodeDown(ui, { login }) {
  await ui.signIn(login);
  await ui.showsColumn("Status", ["Active", "Active", "Down"]);
  await ui.showsText(/Health Degraded Nodes up 2 of 3/);
  await ui.follow("Replication");
  await ui.showsColumn("n3", Array(4).fill("Down"));
  await ui.showsColumn("State", Array(4).fill("Degraded"));
  await ui.showsText(/n3 Disconnected \d+ [1-9]/);
  await ui.follow("Audit log");
  await ui.showsText(/A node did not respond/);
}

export async function noLeader(ui, { login }) {
  await ui.signIn(login);
  await ui.showsText(/The cluster has no leader.* Health Unhealthy Nodes up 1 of 3/);
  await ui.follow("Replication");
  await ui.showsColumn("State", Array(4).fill("Unhealthy"));
}

export async function runningJob(ui) {
  await ui.open("#/backups");
  await ui.click("New backup");
  await ui.fill("Name", "slow");
  await ui.choose("Kind", "Full, JSON");
  await ui.submit("Back up");
  await ui.follow("Jobs");
  const percent = () => ui.card("Data jobs").getByRole("progressbar", { name: "Progress of Backup" }).getAttribute("aria-valuenow");
  await shows(percent, /^[1-9]\d?$/);
  await ui.click("Stop Backup");
  await ui.submit("Stop job");
  await ui.showsText(/Backup large .*Cancelled/);
}
