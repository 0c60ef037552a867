// What somebody does with the node's pages in Chromium: node visit.mjs open|keys URL [KEY…]
import assert from 'node:assert/strict';
import {chromium} from 'playwright-core';

const [kind, url, ...keys] = process.argv.slice(2);
const browser = await chromium.launch({executablePath: process.env.CHROMIUM});

/** A page that must ask nobody but its node, and have nothing to complain of but what is `expected`. */
async function visit(path, act, expected = /^$/) {
    const page = await browser.newPage();
    const found = [];
    page.on('request', (request) => request.url().startsWith(url) || found.push(`asks ${request.url()}`));
    page.on('pageerror', (error) => found.push(`throws ${error}`));
    page.on('console', (message) => found.push(`says ${message.text()}`));
    page.setDefaultTimeout(20_000);
    const answer = await page.goto(url + path);
    await act(page, answer);
    assert.deepEqual(found.filter((what) => !expected.test(what)), [], path);
    await page.close();
}

/** What the playground shows after `act`. */
async function answered(page, act) {
    await page.locator('#answer').evaluate((shown) => (shown.textContent = ''));
    await act();
    await page.waitForFunction(() => document.getElementById('answer').textContent !== '');
    return JSON.parse(await page.locator('#answer').textContent());
}
const run = (page) => answered(page, () => page.getByRole('button', {name: 'Run'}).click());
const names = (answer) => answer.data.collections.map((c) => c.name);

/** The policy that the page came with holds: nothing from elsewhere, no script but its own. */
async function keeps_out_others(page) {
    const refused = await page.evaluate(async () => {
        const directives = [];
        document.addEventListener('securitypolicyviolation', (event) => directives.push(event.effectiveDirective));
        const script = document.createElement('script'), image = document.createElement('img');
        script.textContent = 'window.stranger = true';
        image.src = 'http://192.0.2.1/';
        document.body.append(script, image);
        await fetch('http://192.0.2.1/').catch(() => {});
        while (directives.length < 3) await new Promise((done) => setTimeout(done, 5));
        return [...directives.sort(), window.stranger];
    });
    assert.deepEqual(refused, ['connect-src', 'img-src', 'script-src-elem', undefined]);
}

const visits = {
    async open() {
        for (const path of ['/docs', '/docs/', '/api/v1/docs'])
            await visit(path, async (page, answer) => {
                assert.equal(answer.status(), 200);
                const route = page.locator('details', {hasText: 'POST /collections/{name}/search Search by vector'});
                assert.equal(await route.locator('ul').isVisible(), false);
                await route.locator('summary').click();
                assert.match(await route.locator('ul').innerText(), /for example POST \/collections\/docs\/search \{"vector"/);
                await page.getByRole('link', {name: 'openapi.json'}).click();
                await page.waitForURL('**/openapi.json');
                assert.equal(JSON.parse(await page.locator('body').innerText()).openapi, '3.1.0');
            });

        for (const path of ['/graphiql', '/graphiql/'])
            await visit(path, async (page) => assert.deepEqual(names(await run(page)), ['docs']));

        await visit('/graphiql', async (page) => {
            const type = page.locator('details', {hasText: 'GqlCollection:'});
            await type.locator('summary').click();
            assert.match(await type.locator('pre').innerText(), /^vectorCount: Int!/m);
            await page.getByLabel('Operation').fill('query($name: String!) { collection(name: $name) { vectorCount } }');
            await page.getByLabel('Variables').fill('{"name": "docs"}');
            const answer = await answered(page, () => page.getByLabel('Operation').press('Control+Enter'));
            assert.deepEqual(answer, {data: {collection: {vectorCount: 1}}});
            await page.getByLabel('Operation').fill('{ honey }');
            assert.match((await run(page)).errors[0].message, /honey/);
        });
        await visit('/graphiql', keeps_out_others, /^asks http:..192\.0\.2\.1|Content Security Policy/);
    },

    async keys() {
        const [own, others] = keys;
        const unauthorized = /^says Failed to load resource: the server responded with a status of 401/;
        await visit('/graphiql', (_, answer) => assert.equal(answer.status(), 401), unauthorized);
        await visit(`/docs?api_key=${own}`, (_, answer) => assert.equal(answer.status(), 200));
        await visit(`/graphiql?api_key=${own}`, async (page) => {
            assert.equal(page.url(), `${url}/graphiql`, 'the key stays in no history');
            assert.deepEqual(names(await run(page)), ['acme_only']);
            assert.ok((await page.locator('#types details').count()) > 10);
            await page.getByLabel('Key').fill(others);
            assert.deepEqual(names(await run(page)), ['birch_only']);
        });
        await visit(`/graphiql?api_key=${own}`, async (page) => {
            await page.getByLabel('Key').fill('hh_live_00000000000000000000000000000000');
            assert.equal((await run(page)).errors[0].extensions.code, 'AUTH_INVALID_KEY');
        }, unauthorized);
    },
};

try {
    await visits[kind]();
} finally {
    await browser.close();
}
