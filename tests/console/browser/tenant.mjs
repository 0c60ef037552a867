// Scenarios of collections, points, search and the plot.
import assert from "node:assert/strict";
import { shows } from "./console.mjs";

export async function hostileData(ui, { key, name, markup }) {
  const { page } = ui;
  const [largest, big] = ["18446744073709551615", "18446744073709551614"];
  const staysText = async () => assert.equal(await page.locator("main img, main script, dialog img, dialog script").count(), 0);

  await ui.open();
  await ui.fill("API key", `wk_${"0".repeat(12)}_${"0".repeat(32)}`);
  await ui.click("Sign in");
  await ui.showsError(/AUTH_INVALID_KEY/);
  await ui.signIn(key);
  assert.deepEqual(await ui.pages(), ["Collections", "Graph", "Backups", "Usage", "Jobs", "API keys", "Audit log"]);
  await ui.showsColumn("Name", [name]);
  await page.getByText(markup, { exact: true }).waitFor();
  await staysText();

  await ui.follow(name);
  await ui.showsColumn("ID", ["..", largest, markup]);
  await ui.showsColumn("big", ["18446744073709551613", big, ""]);
  await ui.showsColumn("constructor", ["", "1", ""]);
  await ui.showsColumn("__proto__", ['{"a":1}', "", ""]);
  await staysText();
  await ui.click("Point ..");
  await ui.showsText(/"dots"/);
  await ui.submit("Close");
  await ui.click(`Point ${largest}`);
  await ui.showsText(new RegExp(`"big": ${big}`));
  await staysText();

  await ui.follow("Find similar");
  await ui.showsColumn("ID", [largest, "..", markup]);
  await ui.fill("Filter", `{"must": [{"key": "big", "match": {"value": ${big}}}]}`);
  await ui.click("Search");
  await ui.showsColumn("ID", [largest]);
  await staysText();

  await ui.follow("Plot");
  await page.getByRole("group", { name: "Legend" }).getByText("javascript:alert(1)").waitFor();
  await staysText();

  // The key survives a reload, in this tab only.
  await page.reload();
  await shows(() => page.locator(".dot").count(), 3);
  const stored = () => page.evaluate(() => [JSON.stringify(sessionStorage), JSON.stringify(localStorage) + document.cookie]);
  assert.deepEqual((await stored()).map((text) => text.includes(key)), [true, false]);
  await ui.signOut();
  assert.deepEqual((await stored()).map((text) => text.includes(key)), [false, false]);
}

export async function collectionsAndPoints(ui, { music }) {
  await ui.open("/");
  await shows(() => ui.pages(), ["Collections", "Graph", "Backups", "Usage", "Nodes", "Replication", "Jobs"]);

  for (const name of ["kept", "doomed"]) {
    await ui.click("New collection");
    await ui.fill("Name", "articles");
    await ui.click("Create");
    await ui.showsError(/exists/);
    await ui.fill("Name", name);
    await ui.fill("Dimension", "3");
    await ui.choose("Metric", "Euclidean");
    await ui.fill("Named vectors", '{"words": {"type": "sparse"}}');
    await ui.submit("Create");
    await ui.showsText(/No points yet/);
    await ui.follow("Collections");
  }
  await ui.fill("Find by name", "DOOM");
  await ui.showsColumn("Name", ["doomed"]);
  await ui.follow("doomed");
  await ui.follow("Settings");
  await ui.showsColumn("Type", ["Dense", "Sparse"]);
  await ui.click("Delete collection");
  await ui.fill("Type the name to confirm", "kept");
  await ui.click("Delete collection");
  await ui.showsError(/does not match/);
  await ui.fill("Type the name to confirm", "doomed");
  await ui.submit("Delete collection");
  await ui.showsColumn("Name", ["articles", "kept"]);

  await ui.follow("articles");
  const ids = Array.from({ length: 60 }, (_, index) => String(index + 1)).sort();
  await ui.showsColumn("ID", ids.slice(0, 25));
  for (const [turn, start] of [["Next", 25], ["Next", 50], ["Previous", 25]]) {
    await ui.click(turn);
    await ui.showsColumn("ID", ids.slice(start, start + 25));
    assert.equal(await ui.page.getByRole("button", { name: "Next" }).isDisabled(), start === 50);
  }
  await ui.showsText(/26–50 of 60/);

  await ui.click("Add condition");
  await ui.fill("Payload field", "topic");
  await ui.fill("Value", "music");
  await ui.submit("Add");
  await ui.click("Apply");
  await ui.showsColumn("topic", Array(music).fill("music"));
  for (const [filter, error] of [["{", /not valid JSON/], ['{"muts": []}', /muts/]]) {
    await ui.fill("Filter", filter);
    await ui.click("Apply");
    await ui.showsError(error);
  }
  await ui.fill("Filter", '{"must": [{"has_id": [7, 8]}]}');
  await ui.click("Apply");
  await ui.showsColumn("ID", ["7", "8"]);

  await ui.fill("Open a point by ID", "7");
  await ui.click("Open");
  await ui.click("Edit payload");
  await ui.fill("Payload", (await ui.page.getByLabel("Payload", { exact: true }).inputValue()).replace("old", "new"));
  await ui.submit("Save");
  await ui.showsText(/"note": "new"/);
  await ui.click("Edit payload");
  await ui.page.route("**/update", (route) => route.continue({ postData: route.request().postData().replace(/"if_version":\d+/, '"if_version":1') }), { times: 1 });
  await ui.click("Save");
  await ui.showsError(/has changed meanwhile/);
  await ui.submit("Save");
  await ui.click("Delete");
  await ui.submit("Cancel");
  await ui.submit("Close");
  await ui.click("Point 8");
  await ui.click("Delete");
  await ui.submit("Delete point");
  await ui.showsColumn("ID", ["7"]);
  await ui.showsText(/59 points/);

  for (const [address, error] of [["absent", /COLLECTION_NOT_FOUND/], ["%2E%2E", /not a valid name/]]) {
    await ui.open(`#/collections/${address}`);
    await ui.showsError(error);
  }
  await ui.open("#/%E0");
  await ui.showsText(/This page is not available/);

  // The node ignores this prefix, as a proxy would strip its own.
  const asked = [];
  ui.page.on("request", (request) => asked.push(request.url()));
  await ui.page.goto(`${ui.url}/api/v1/ui/`);
  await ui.showsColumn("Name", ["articles", "kept"]);
  assert.deepEqual(asked.filter((url) => !url.startsWith(`${ui.url}/api/v1/`)), []);
}

/** Returns the curl command of the text search. */
export async function search(ui, { vector, expected }) {
  const finds = async (ids) => {
    await ui.click("Search");
    await ui.showsResults(ids);
  };
  await ui.open("#/collections/articles/search");
  await ui.page.getByRole("radio", { name: "Text", checked: true }).waitFor();
  await ui.click("Vector", "radio");
  await ui.fill("Query vector", "[1, 2]");
  await ui.click("Search");
  await ui.showsError(/32/);
  await ui.fill("Query vector", JSON.stringify(vector));
  await finds(expected.byVector);
  await ui.click("Table", "radio");
  await ui.showsColumn("ID", expected.byVector);

  await ui.click("Add condition");
  await ui.fill("Payload field", "year");
  await ui.choose("Test", "is at least");
  await ui.fill("Value", "2015");
  await ui.submit("Add");
  await ui.fill("Limit", "3");
  await ui.click("Explain", "checkbox");
  await finds(expected.filtered);
  await ui.showsColumn("Plan", ["Scan of the matching points"]);
  await ui.showsColumn("Points", ["120"]);

  await ui.click("Text", "radio");
  await ui.fill("Query text", "honeybees' $(exit 1)");
  await finds(expected.byText);
  const command = await ui.page.locator("details pre").textContent();
  await ui.click("Hybrid", "radio");
  await ui.fill("Query text", "sourdough");
  await finds(expected.hybrid);
  await ui.fill("Min. vector score", "0.99");
  await ui.fill("Query text", "honeybees' $(exit 1)");
  await finds([]); // The threshold holds for points that only their words find, too.
  await ui.showsText(/No results/);

  await ui.open("#/collections/products/search");
  await ui.showsText(/4 points/);
  await ui.fill("Query vector", "[9, 9]");
  await finds(["rug", "desk", "chair", "lamp"]);
  assert(await ui.page.getByLabel("Explain").isDisabled());
  await ui.choose("Compare with", "words: sparse");
  await ui.fill("Query vector", '{"indices": [1], "values": [1]}');
  await finds(["chair"]);
  await ui.click("Similar", "radio");
  await ui.choose("Compare with", "tokens: n × 2 · cosine");
  await ui.fill("Point ID", "rug");
  await ui.click("Search");
  await ui.showsError(/rug has no tokens vector/);
  await ui.fill("Point ID", "lamp");
  await finds(["lamp", "desk", "chair"]);
  await ui.click("Hybrid", "radio");
  await ui.choose("Compare with", "image: 2 · euclidean");
  await ui.fill("Query vector", "[9, 9]");
  await ui.fill("Sparse query", '{"indices": [1], "values": [1]}');
  await finds(["chair", "rug", "desk", "lamp"]);
  return command;
}

/** The mock reranker counts the query's last letter. */
export async function texts(ui, { folder }) {
  await ui.open("#/collections/notes");
  for (const [id, text, hive] of [["a", "wax", 1], ["b", "wax in six boxes", 1], ["c", "extra flax", 2]]) {
    await ui.click("New point");
    await ui.fill("ID", id);
    await ui.fill("Text", text);
    await ui.fill("Payload", JSON.stringify({ hive }));
    if (id === "c") await ui.page.screenshot({ path: `${folder}/new-point.png` });
    await ui.submit("Write");
  }
  await ui.showsColumn("ID", ["a", "b", "c"]);
  await ui.follow("Search");
  await ui.fill("Query text", "wax");
  for (const [change, ids] of [
    [() => ui.choose("Match by", "Words"), ["a", "b"]],
    [() => ui.click("Rerank", "checkbox"), ["b", "a"]],
    [() => ui.choose("Match by", "Words and meaning"), ["b", "c", "a"]],
    [() => ui.fill("Group by", "hive"), ["b", "c"]],
  ]) {
    await change();
    await ui.click("Search");
    await ui.showsResults(ids);
  }
  await ui.page.screenshot({ path: `${folder}/text-search.png` });
}

export async function plot(ui) {
  const { page } = ui;
  const dots = page.locator(".dot:not(.off)");
  const colours = () => dots.evaluateAll((all) => new Set(all.map((dot) => getComputedStyle(dot).fill)).size);
  await ui.open("#/collections/articles/plot");
  await ui.showsText(/600 of 600 points/);
  assert.deepEqual([await dots.count(), await colours()], [600, 6]);
  await ui.click("music 100");
  assert.deepEqual([await dots.count(), await colours()], [500, 5]);
  await ui.choose("Colour by", "year");
  assert.deepEqual(await page.locator(".gradient small").allTextContents(), ["1995", "2025"]);
  assert.equal(await colours(), 31);

  const { x, y, width, height } = await dots.first().boundingBox();
  await page.mouse.move(x + width / 2, y + height / 2);
  const leftmost = await page.locator(".tip code").textContent();
  await page.mouse.move(0, 0);
  await page.getByRole("application").press("ArrowRight");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog", { name: `Point ${leftmost}`, exact: true }).waitFor();
  await ui.submit("Close");

  await ui.choose("Points", "Up to 250");
  await ui.showsText(/ (1[5-9]|2[0-5])\d of 600 points/);
  await ui.fill("Filter", '{"must": [{"key": "topic", "match": {"value": "music"}}]}');
  await ui.click("Plot");
  await ui.showsText(/100 of 100 points/);
  await ui.fill("Filter", '{"must": [{"has_id": [1]}]}');
  await ui.click("Plot");
  await ui.showsText(/Too few points/);

  await ui.open("#/collections/products/plot");
  for (const [vector, points] of [["words: sparse", 3], ["image: 2 · euclidean", 4], ["tokens: n × 2 · cosine", 3]]) {
    await ui.choose("Vector", vector);
    const places = () => dots.evaluateAll((all) => new Set(all.map((dot) => `${dot.cx.baseVal.value} ${dot.cy.baseVal.value}`)).size);
    await shows(places, points);
  }
}

export async function principalComponents(ui, { cases }) {
  await ui.open();
  return ui.page.evaluate(async (all) => {
    const pca = await import("/ui/pca.js");
    return Promise.all(all.map(([vectors, unitLength]) => pca.principalComponents(vectors, unitLength)));
  }, cases);
}
