// Scenarios of the Graph page.
import assert from "node:assert/strict";
import { shows } from "./console.mjs";

async function run(ui, statement, parameters = "") {
  await shows(() => ui.page.locator("form[aria-busy]").count(), 0);
  await ui.fill("Statement", statement);
  await ui.fill("Parameters", typeof parameters === "string" ? parameters : JSON.stringify(parameters));
  await ui.page.keyboard.press("Control+Enter");
}

const circle = (ui, caption) => ui.page.locator(".vertex").filter({ has: ui.page.getByText(caption, { exact: true }) }).locator("circle");
const legend = (ui) => ui.page.getByRole("list", { name: "Legend" }).getByRole("listitem").allTextContents();

async function centre(locator) {
  const { x, y, width, height } = await locator.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

/** The distance between the two nodes that are closest, in their diameters. */
function smallestGap(ui) {
  return ui.page.locator(".vertex circle").evaluateAll((circles) => {
    const boxes = circles.map((one) => one.getBoundingClientRect());
    return Math.min(...boxes.flatMap((a, index) => boxes.slice(0, index).map((b) => Math.hypot(a.x - b.x, a.y - b.y) / a.width)));
  });
}

/** Each arrow as the picture has it: the captions of the nodes that its line and its head touch, and its label. */
function arrows(ui) {
  return ui.page.locator(".graph > svg").evaluate((canvas) => {
    const touched = ({ x, y }) =>
      [...canvas.querySelectorAll(".vertex")].find((vertex) => {
        const { e, f } = vertex.transform.baseVal[0].matrix;
        return Math.hypot(x - e, y - f) < vertex.firstChild.r.baseVal.value + 2;
      })?.textContent;
    const startOf = (path) => touched(path.getPointAtLength(0));
    return [...canvas.querySelectorAll(".edge")].map((edge) => `${startOf(edge.querySelector(".line"))} ${edge.textContent} ${startOf(edge.querySelector(".head"))}`).sort();
  });
}

export async function writesAndErrors(ui, { key, markup }) {
  const { page } = ui;
  await ui.signIn(key);
  await ui.follow("Graph");
  await ui.showsText(/0 nodes, 0 relationships/);
  await ui.click("Run");
  await ui.showsText(/Nothing matched/);

  const name = `\`${markup}\``;
  const creation = `CREATE (a:${name} {name: $text, ${name}: 1, big: $big, ratio: $ratio})-[r:${name}]->(b) RETURN a, r, b, a.big, a.ratio, a.name AS ${name}`;
  await run(ui, creation, `{"text": ${JSON.stringify(markup)}, "big": 9223372036854775807, "ratio": 1.0}`);
  await ui.showsError(/Select "Allow writes"/);
  await ui.click("Allow writes", "checkbox");
  await ui.click("Run");
  await ui.showsText(/Nodes created 2 Relationships created 1 Properties set 4 Labels added 1 .* 2 nodes, 1 relationship /);
  await ui.showsColumn("a.big", ["9223372036854775807"]);
  await ui.showsColumn("a.ratio", ["1.0"]);
  await ui.card("Rows").getByRole("button").first().click();
  await ui.card("Properties").getByRole("term").getByText(markup, { exact: true }).waitFor();
  await ui.card("Rows").getByRole("button").last().click();
  assert.equal(await page.locator("dialog pre").textContent(), markup);
  assert.equal(await page.locator("main img, main script, dialog img, dialog script").count(), 0);
  await ui.submit("Close");
  assert.doesNotMatch(await page.locator("body").innerText(), /OfAnotherTenant/);

  const wrong = "MATCH (n)\nRETURN '🐝<b>', absent, n";
  await run(ui, wrong);
  await ui.showsError(/CYPHER_SEMANTIC_ERROR/);
  await ui.showsText(/Line 2, column 16 RETURN '🐝<b>', absent, n/);
  assert.equal(await page.locator("mark").textContent(), "absent");
  assert.equal(await page.evaluate(() => document.activeElement.selectionStart), wrong.indexOf("absent"));
  assert.equal(await ui.card("Rows").count(), 0);
  await run(ui, "RETURN 1", "[1]");
  await ui.showsError(/must be a JSON object/);

  // Maps that are almost nodes, relationships and paths.
  await run(ui, "RETURN {id: 1, element_id: 'n1', labels: 5, properties: {}} AS a, {element_id: 'r1'} AS b, {nodes: [1], relationships: []} AS c");
  await ui.showsColumn("c", ["{nodes: [1], relationships: []}"]);
  assert.equal(await ui.card("Drawing").count(), 0);

  await run(ui, "UNWIND [1, 2, 0] AS n CALL (n) { CREATE ({share: 1 / n}) } IN TRANSACTIONS OF 1 ROW");
  await ui.showsError(/2 batches were committed/);
  await ui.showsText(/4 nodes, 1 relationship /);
}

export async function drawing(ui) {
  const { page } = ui;
  await ui.open("#/graph");
  await ui.click("Run");
  await ui.showsText(/9 nodes and 13 relationships\./);
  assert.deepEqual((await legend(ui)).sort(), ["Book3", "Editor:Person1", "Person2", "Topic3"]);
  const colour = (caption) => circle(ui, caption).evaluate((one) => getComputedStyle(one).fill);
  const colours = await Promise.all(["Ada", "Ben", "Cy", "Honeybees", "Music"].map(colour));
  assert.deepEqual([colours[0], new Set(colours).size], [colours[1], 4]);
  assert((await smallestGap(ui)) > 2);
  const all = await arrows(ui);
  const ofAda = ["Ada CITES Ben", "Ada CORRECTS Ada", "Ada KNOWS Ben", "Ada QUOTES Ada", "Ada WROTE Honeybees", "Ben KNOWS Ada"];
  assert.deepEqual(all.filter((arrow) => arrow.includes("Ada")), ofAda);
  const labels = await page.locator(".edge text").evaluateAll((texts) => texts.map((text) => text.getAttribute("transform").split(" rotate")[0]));
  assert.equal(new Set(labels).size, 13, "parallel edges and loops lie apart");

  await circle(ui, "Ada").click();
  await shows(() => ui.card("Properties").innerText(), /Person[^]*born\s+1985/);
  await page.locator(".edge text", { hasText: "CITES" }).click();
  await shows(() => ui.card("Properties").innerText(), /Relationship \d+[^]*Ada – CITES → Ben/);

  const drag = async ({ x, y }) => {
    await page.mouse.move(x, y);
    await page.mouse.down();
    await page.mouse.move(x + 30, y + 20, { steps: 3 });
    await page.mouse.up();
  };
  const places = () => Promise.all(["Ada", "Ben"].map((caption) => centre(circle(ui, caption))));
  await page.locator(".graph > svg").scrollIntoViewIfNeeded();
  const start = await places();
  const shifts = async () => (await places()).map(({ x, y }, index) => [x - start[index].x, y - start[index].y].map((shift) => Math.abs(Math.round(shift))));
  await drag(start[0]);
  assert.deepEqual(await shifts(), [[30, 20], [0, 0]]);
  assert.deepEqual(await arrows(ui), all);
  const corner = await page.locator(".graph > svg").boundingBox();
  await drag({ x: corner.x + 4, y: corner.y + 4 });
  assert.deepEqual(await shifts(), [[60, 40], [30, 20]]);

  const size = async () => (await circle(ui, "Ben").boundingBox()).width;
  const unzoomed = await size();
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -100);
  await page.keyboard.up("Control");
  await shows(async () => (await size()) > 1.2 * unzoomed, true);
  await ui.click("Fit");
  const fitted = await size();
  await ui.click("Zoom out");
  assert((await size()) < 0.8 * fitted);

  await run(ui, "MATCH (n {name: $name}) RETURN n", { name: "Ada" });
  await ui.showsText(/1 node and 0 relationships/);
  await circle(ui, "Ada").dblclick();
  await ui.showsText(/3 nodes and 6 relationships/);
  assert.deepEqual(await arrows(ui), ofAda);
  await circle(ui, "Ada").dblclick();
  await ui.showsText(/no further relationships/);

  // Only the keyboard, from a relationship whose nodes are not in the result.
  await run(ui, "MATCH ()-[r:CITES]->() RETURN r");
  await shows(() => legend(ui), ["(not in the result)2"]);
  const focused = () => page.evaluate(() => document.activeElement.ariaLabel ?? document.activeElement.textContent);
  const press = async (...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await page.getByRole("button", { name: "[:CITES]" }).press("Enter");
  assert.equal(await focused(), "Properties");
  await press("Tab", "Tab", "Enter", "Tab", "Tab", "Enter");
  await shows(() => arrows(ui), ofAda);
  assert.equal(await focused(), "Expand");
  await press("Escape");
  assert.equal(await focused(), "[:CITES]");

  await run(ui, "MATCH p = (:Topic {name: 'History'})<--() RETURN p, {inside: [p]} AS nested");
  await ui.showsColumn("p", ["(History)<-[:ABOUT]-(Early maps)"]);
  assert.deepEqual(await arrows(ui), ["Early maps ABOUT History"]);
}

export async function limits(ui) {
  await ui.open("#/graph");
  await run(ui, "MATCH p = (:Hub)-->(leaf) RETURN leaf.n AS n, p ORDER BY n");
  await ui.showsText(/300 nodes and 299 relationships\. The drawing is incomplete: it holds at most 300 nodes and 1,000 relationships/);
  assert.equal(await ui.page.locator(".vertex").count(), 300);
  assert((await smallestGap(ui)) > 1);
  for (let turn = 0; turn < 6; turn++) await ui.click("Next");
  await ui.showsColumn("n", Array.from({ length: 20 }, (_, index) => String(301 + index)));

  await run(ui, "MATCH p = (:Pair)-->() RETURN p");
  await ui.showsText(/2 nodes and 1,000 relationships\. The drawing is incomplete/);

  await run(ui, "MATCH (h:Hub) RETURN h");
  await ui.showsText(/1 node and 0 relationships\. Rows/);
  for (const drawn of [50, 100]) {
    await circle(ui, "hub").dblclick();
    await ui.showsText(new RegExp(`${drawn + 1} nodes and ${drawn} relationships\\. Rows`));
  }
}

export async function lesserKeys(ui, { reader, cypherOnly, scoped }) {
  await ui.signIn(reader);
  await ui.follow("Graph");
  await run(ui, "MATCH (n) RETURN count(n) AS nodes");
  await ui.showsColumn("nodes", ["9"]);
  assert.equal(await ui.page.getByLabel("Allow writes").count(), 0);
  await run(ui, "MATCH (n) DETACH DELETE n");
  await ui.showsError(/FORBIDDEN/);
  await ui.signOut();

  // This key may not ask for its own permissions, so the console cannot know that it only reads.
  await ui.signIn(cypherOnly);
  await ui.click("Allow writes", "checkbox");
  await run(ui, "MATCH (n) DETACH DELETE n");
  await ui.showsError(/FORBIDDEN/);
  await ui.signOut();
  await ui.signIn(scoped);
  assert.deepEqual((await ui.pages()).filter((page) => ["Collections", "Graph"].includes(page)), ["Collections"]);
}
