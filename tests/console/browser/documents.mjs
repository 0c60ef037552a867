// Scenarios of the Documents page, and of passages.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { shows } from "./console.mjs";
import { takePictures } from "./pictures.mjs";

/** As from a file manager. It lands beside the zone, on the page's header. */
async function drop({ page }, files) {
  await page.getByText("Drop files or folders here").waitFor();
  const browser = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"])
    await browser.send("Input.dispatchDragEvent", { type, x: 700, y: 60, data: { items: [], files, dragOperationsMask: 1 } });
}

async function pick(ui, label, files) {
  const [chooser] = await Promise.all([ui.page.waitForEvent("filechooser"), ui.click(label)]);
  await chooser.setFiles(files);
}

async function ask(ui, text) {
  await ui.fill("Search these documents", text);
  await ui.click("Search");
  await ui.showsText(/\d results? in/);
}

function textFile(name, text) {
  return { name, mimeType: "text/plain", buffer: Buffer.from(text) };
}

/** The model is down until the file `modelSwitch` exists. Returns the languages on offer. */
export async function fromFolderToPassages(ui, { handbook, modelSwitch, markup, folder }) {
  const { page } = ui;
  await ui.open();
  await ui.click("New collection");
  await ui.fill("Name", "docs");
  await ui.showsText(/None: word hashes/);
  assert.equal(await page.getByLabel("Embedding model").inputValue(), "small");
  await ui.choose("Embedding model", "None: words alone");
  await ui.fill("Dimension", "3");
  await ui.choose("Embedding model", "small");
  assert(await page.getByLabel("Dimension").isDisabled());
  const languages = await page.getByLabel("Language").evaluate((control) => [...control.options].map((option) => option.value));
  await takePictures(ui, folder, "new-collection-with-model", /Embedding model/);
  await ui.submit("Create");
  await ui.showsText(/No documents yet/);

  await drop(ui, [handbook]);
  await ui.showsText(/5 files stored, 1 rejected, 1 skipped/);
  await ui.showsText(/handbook\/empty.md The file is empty .*latin.txt The text is not UTF-8.* handbook\/logo.png Skipped/);
  await ui.showsColumn("Status", Array(5).fill("Pending"));
  await takePictures(ui, folder, "documents-stalled", /of 5 documents left.* Stalled: .*small/);
  assert.equal(await page.getByRole("progressbar", { name: "Embedding" }).getAttribute("aria-valuenow"), "0");
  await writeFile(modelSwitch, "");
  await ui.showsColumn("Status", ["Ready", "Ready", "Ready", "Ready", "Failed"]);
  await shows(() => ui.card("Embedding").count(), 0);
  await takePictures(ui, folder, "documents", /[1-9] points .*1 document failed/);
  await ui.choose("Status", "Failed");
  await ui.showsColumn("Document", ["handbook/refused.txt"]);
  assert.match(await ui.card("Documents").locator(".fault").textContent(), /^The model refused chunk 0/);
  await ui.click("Delete handbook/refused.txt");
  await ui.submit("Delete document");
  await ui.showsText(/No document is failed/);
  await ui.choose("Status", "All");
  await ui.click("handbook/latin.txt");
  await ui.showsText(/Café crème/);
  await ui.submit("Close");

  await ask(ui, "How do the workers cool a hive?");
  const passage = (text) => ui.card("Results").getByRole("listitem").filter({ hasText: text });
  const summer = passage("Workers fan");
  assert.equal(await summer.getByRole("heading").textContent(), "Climate: a guide");
  assert.equal(await summer.locator(".source").textContent(), "handbook/hive/climate.md · Line 9 · The hive > Summer");
  assert.match(await summer.locator(".prose").innerText(), /^## Summer\n\nWorkers fan .* until the evening\.$/);
  assert.deepEqual(await summer.locator("mark").allTextContents(), ["Workers", "hive", "cooling"]);
  assert.equal(await passage("Scouts").locator(".source").textContent(), "Page 2");
  assert.equal(await passage("onerror").locator(".prose").textContent(), `Workers ${markup}`);
  assert.equal(await page.locator("main img, main script").count(), 0);
  await takePictures(ui, folder, "passages", /Passages/);
  return languages;
}

/** The model is down until the file `modelSwitch` exists, and the backlog has room for few chunks. */
export async function fullQueue(ui, { many, modelSwitch }) {
  const { page } = ui;
  let [inFlight, most] = [0, 0];
  page.on("request", (request) => request.method() === "PUT" && (most = Math.max(most, ++inFlight)));
  page.on("response", (response) => response.request().method() === "PUT" && --inFlight);
  await ui.open("#/collections/docs/documents");
  await pick(ui, "Choose a folder", many);
  await ui.showsText(/of 30 files sent.* queue is full/);
  await ui.click("Stop");
  await ui.showsText(/\d files stored, 2\d not sent/);

  await pick(ui, "Choose a folder", many);
  await ui.showsText(/queue is full/);
  await ui.follow("Settings");
  await ui.showsText(/Embedding provider/);
  await writeFile(modelSwitch, "");
  const listed = async () => (await (await fetch(`${ui.url}/collections/docs/documents?status=ready`)).json()).documents.length;
  await shows(listed, 30);
  await ui.follow("Documents");
  await ui.showsText(/\d+ files stored(, \d unchanged)? Search/);
  assert.equal(most, 3);
  await ui.click("Next");
  await ui.showsColumn("Document", [25, 26, 27, 28, 29].map((number) => `many/${number}.txt`));
  await ui.click("Previous");
  await ui.showsText(/many\/00.txt .* Page 1/);
}

export async function withoutModel(ui) {
  const { page } = ui;
  await ui.open();
  await ui.click("New collection");
  await ui.showsText(/This node has none/);
  await ui.fill("Name", "zeitung");
  await ui.choose("Language", "German");
  await ui.submit("Create");
  await ui.follow("Add files");

  await page.route("**/documents/haus.txt?*", (route) => route.abort(), { times: 1 });
  const utf16 = Buffer.from("\ufeffDie alten Häuser am Fluss", "utf16le");
  await pick(ui, "Choose files", [textFile("haus.txt", utf16), textFile("run.py", "# Kommentar\nprint(1)"), textFile("a.bin", "\0\x01")]);
  await ui.showsText(/1 file stored, 2 rejected a.bin This is not a text file.* haus.txt The node did not respond/);
  await ui.click("Retry rejected files");
  await ui.showsText(/1 file stored, 1 rejected/);
  await ui.showsColumn("Document", ["haus.txt", "run.py"]);
  await pick(ui, "Choose files", [textFile("haus.txt", utf16)]);
  await ui.showsText(/0 files stored, 1 unchanged/);

  const script = `${ui.url}/collections/zeitung/documents/run.py`;
  const stored = async () => (await fetch(script)).json();
  await fetch(script, { method: "PATCH", headers: { "Content-Type": "application/json" }, body: '{"metadata": {"readers": ["ann"]}}' });
  await pick(ui, "Choose files", [textFile("run.py", "print(2)")]);
  await ui.showsText(/0 files stored, 1 not replaced run.py A document with this path has other content/);
  assert.equal((await stored()).text, "# Kommentar\nprint(1)");
  await ui.click("Replace documents");
  await ui.showsText(/1 file stored/);
  const { text, metadata } = await stored();
  assert.deepEqual([text, metadata.readers], ["print(2)", ["ann"]]);

  await pick(ui, "Choose files", [textFile("seite.html", "<p>Haus</p>")]);
  await ui.showsText(/1 rejected seite.html This node has no extractor.*waggle-extract --listen/);

  await ui.follow("Search");
  await ui.fill("Query text", "Haus");
  await ui.click("Search");
  await ui.showsResults(["haus.txt"]);
  assert.deepEqual(await page.locator("mark").allTextContents(), ["Häuser"]);

  await ui.fill("Query text", "Haus print");
  await ui.fill("Filter", '{"must": [{"key": "file_path", "match": {"value": "run.py"}}]}');
  await ui.click("Search");
  await ui.showsResults(["run.py"]);
  await page.reload();
  await ui.showsResults(["run.py"]);
  await page.goBack();
  await ui.showsResults(["haus.txt"]);

  await ui.click("Point haus.txt");
  await ui.showsText(/Show documents/);
  assert.equal(await page.getByRole("button", { name: /^(Edit payload|Delete)$/ }).count(), 0);
}

export async function wordsAlone(ui) {
  await ui.open();
  await ui.click("New collection");
  await ui.showsText(/This node has none/);
  await ui.fill("Name", "unnamed");
  await ui.submit("Create");
  await ui.follow("Settings");
  await ui.showsText(/Embedding provider none Vectors from You/);

  await ui.open();
  await ui.click("New collection");
  await ui.showsText(/This node has none/);
  await ui.fill("Name", "words");
  await ui.choose("Embedding model", "None: words alone");
  await ui.submit("Create");
  await pick(ui, "Choose files", [textFile("bees.txt", "Bees dance.")]);
  await ui.showsText(/1 file stored/);
  await ask(ui, "dancing");
  await ui.showsResults(["bees.txt"]);
  await ui.follow("Plot");
  await ui.showsText(/Too few points/);
  await ui.follow("Settings");
  await ui.showsText(/Vectors from No default vector/);
}

export async function extractedFiles(ui, { manuals }) {
  await ui.open("#/collections/docs/documents");
  await drop(ui, [manuals]);
  await ui.showsText(/2 files stored, 1 rejected manuals\/broken.docx [^']/);
  await ui.showsColumn("Document", ["manuals/hive.PDF", "manuals/wax.html"]);
  await ask(ui, "dancing");
  const results = ui.card("Results");
  assert.deepEqual(await results.getByRole("listitem").getByRole("heading").allTextContents(), ["Hive manual"]);
  assert.equal(await results.locator(".source").textContent(), "manuals/hive.PDF · Page 2");
  assert.deepEqual(await results.locator("mark").allTextContents(), ["dance"]);
}

export async function markedWords(ui, { cases }) {
  await ui.open();
  return ui.page.evaluate(async (all) => {
    const { matcher } = await import("/ui/matching_words.js");
    return all.map(([language, query, text]) => matcher(query, language)(text).map(([start, end]) => text.slice(start, end)));
  }, cases);
}

/** The model is down, so the upload waits for room until its collection is deleted. */
export async function uploadIntoDeletedCollection(ui, { many }) {
  await ui.open("#/collections/docs/documents");
  await pick(ui, "Choose a folder", many);
  await ui.showsText(/queue is full/);
  assert((await fetch(`${ui.url}/collections/docs`, { method: "DELETE" })).ok);
  await ui.showsText(/2\d not sent/);
}

export async function filterByFileName(ui) {
  await ui.open("#/collections/docs/search?text=days");
  await ui.click("Add condition");
  await ui.fill("Payload field", "file_path");
  await ui.choose("Test", "contains the text");
  await ui.fill("Value", "leave");
  await ui.submit("Add");
  await ui.click("Search");
  await ui.showsResults(["leave"]);
  await ui.showsText(/Page xii/);
  await ui.fill("Group by", "parnet_id");
  await ui.click("Search");
  await ui.showsText(/has the field "parnet_id" to group by/);
}
