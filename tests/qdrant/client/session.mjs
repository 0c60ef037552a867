// A day of Qdrant's own JavaScript client, unmodified, against one node: node session.mjs URL PREFIX
import assert from 'node:assert/strict';
import {QdrantClient} from '@qdrant/js-client-rest';
import {QdrantClient as OlderClient} from 'client-1-18';

const [url, prefix] = process.argv.slice(2);
const warnings = [];
console.warn = (text) => warnings.push(text);
const client = new QdrantClient({url, prefix});
const older = new OlderClient({url, prefix});
const name = 'bees';
const uuid = '98a9a4b1-4ef2-46fb-8315-a97d874fe1d7';
const completed = (answer) => {
    assert.equal(answer.status, 'completed');
    assert.ok(Number.isInteger(answer.operation_id));
};
const ids = (points) => points.map((p) => p.id);
/** The client's error for what the server refuses: status, and Qdrant's own sentence. */
const refused = (promise, status, sentence) =>
    assert.rejects(promise, (error) => {
        assert.equal(error.status, status, `${error}: ${JSON.stringify(error.data)}`);
        assert.match(error.data.status.error, sentence);
        assert.equal(typeof error.data.time, 'number');
        return true;
    });

const steps = {
    async service() {
        const {version} = await client.versionInfo();
        assert.match(version, /^1\.20\.\d+$/);
        assert.match((await older.versionInfo()).version, /^1\.18\.\d+$/);
        const {data} = await client.api().telemetry({});
        assert.equal(data.status, 'ok');
        assert.equal(data.result.app.name, 'qdrant');
        assert.deepEqual(warnings, []);
    },

    async collections() {
        assert.equal(await client.deleteCollection(name), false);
        assert.deepEqual(await client.collectionExists(name), {exists: false});
        const wanted = {vectors: {size: 4, distance: 'Dot'}, optimizers_config: {default_segment_number: 2}, replication_factor: 2};
        assert.equal(await client.createCollection(name, wanted), true);
        assert.deepEqual(await client.collectionExists(name), {exists: true});
        assert.deepEqual(await client.getCollections(), {collections: [{name}]});
        await refused(client.createCollection(name, wanted), 409, /already exists/);
        await refused(client.getCollection('wasps'), 404, /^Not found: Collection `wasps` doesn't exist!$/);
        assert.equal(await client.updateCollection(name, {optimizers_config: {indexing_threshold: 10000}}), true);
        const {config} = await client.getCollection(name);
        assert.deepEqual(config.params.vectors, {size: 4, distance: 'Dot'});
        assert.equal(config.params.replication_factor, 2);
        assert.equal(config.optimizer_config.default_segment_number, 2);
        assert.equal(config.optimizer_config.indexing_threshold, 10000);
    },

    async aliases() {
        const alias = (actions) => client.updateCollectionAliases({actions});
        assert.equal(await alias([{create_alias: {alias_name: 'hive', collection_name: name}}]), true);
        assert.deepEqual(await client.getAliases(), {aliases: [{alias_name: 'hive', collection_name: name}]});
        assert.equal(await alias([{rename_alias: {old_alias_name: 'hive', new_alias_name: 'swarm'}}]), true);
        assert.deepEqual(await client.getCollectionAliases(name), {aliases: [{alias_name: 'swarm', collection_name: name}]});
        assert.deepEqual(await client.count('swarm'), {count: 0});
    },

    async indexes() {
        const first = await client.createPayloadIndex(name, {field_name: 'city', field_schema: 'keyword'});
        assert.equal(first.status, 'acknowledged');
        completed(await client.createPayloadIndex(name, {field_name: 'count', field_schema: 'integer', wait: true}));
    },

    async upsert() {
        const points = [
            {id: 1, vector: [0.05, 0.61, 0.76, 0.74], payload: {city: 'Berlin', count: 1000000, square: 12.5, coords: {lat: 1.0, lon: 2.0}}},
            {id: 2, vector: [0.19, 0.81, 0.75, 0.11], payload: {city: ['Berlin', 'London']}},
            {id: 3, vector: [0.36, 0.55, 0.47, 0.94], payload: {city: ['Berlin', 'Moscow']}},
            {id: 4, vector: [0.18, 0.01, 0.85, 0.8], payload: {city: ['London', 'Moscow']}},
            {id: Number.MAX_SAFE_INTEGER, vector: [0.19, 0.81, 0.75, 0.11]},
            {id: uuid, vector: [0.24, 0.18, 0.22, 0.44], payload: {count: [0]}},
        ];
        completed(await client.upsert(name, {wait: true, points}));
        const batch = {ids: [10, 11], vectors: [[0, 0, 0, 0.1], [0, 0, 0, 0.2]], payloads: [{tag: 'a'}, {tag: 'b'}]};
        completed(await client.upsert(name, {wait: true, timeout: 10, batch}));
        const {points_count, payload_schema} = await client.getCollection(name);
        assert.equal(points_count, 8);
        assert.deepEqual(payload_schema, {city: {data_type: 'keyword', points: 4}, count: {data_type: 'integer', points: 2}});
        await refused(client.upsert(name, {points: [{id: 5, vector: [1, 2, 3]}]}), 400,
            /^Wrong input: Vector dimension error: expected dim: 4, got 3$/);
    },

    async read() {
        const {data} = await client.api().getPoint({collection_name: name, id: 2});
        assert.deepEqual(data.result, {id: 2, payload: {city: ['Berlin', 'London']}, vector: [0.19, 0.81, 0.75, 0.11]});
        assert.deepEqual(await client.retrieve(name, {ids: [10, 999, uuid]}), [{id: 10, payload: {tag: 'a'}}, {id: uuid, payload: {count: [0]}}]);
        const seen = [];
        for (let offset; offset !== null; ) {
            const page = await client.scroll(name, {limit: 3, offset, with_payload: false});
            seen.push(...ids(page.points));
            offset = page.next_page_offset;
        }
        assert.deepEqual(seen, [1, 2, 3, 4, 10, 11, Number.MAX_SAFE_INTEGER, uuid]);
        assert.deepEqual(await client.count(name, {filter: {must: [{key: 'city', match: {value: 'London'}}]}}), {count: 2});
        assert.deepEqual(await client.facet(name, {key: 'city', limit: 2}), {hits: [{value: 'Berlin', count: 3}, {value: 'London', count: 2}]});
    },

    async search() {
        const vector = [0.2, 0.1, 0.9, 0.7];
        const filter = {should: [{key: 'city', match: {value: 'London'}}]};
        const found = await older.search(name, {vector, limit: 3});
        assert.deepEqual(ids(found), [4, 1, 3]);
        assert.ok(Math.abs(found[0].score - 1.362) < 1e-5);
        assert.deepEqual(Object.keys(found[0]).sort(), ['id', 'payload', 'score', 'version']);
        assert.equal((await older.search(name, {vector, limit: 3, filter})).length, 2);
        const [plain, shown] = await older.searchBatch(name, {searches: [{vector, limit: 1}, {vector, limit: 2, with_payload: true}]});
        assert.deepEqual([plain.length, shown.length], [1, 2]);
        const near = await client.query(name, {query: {nearest: vector}, limit: 3, filter, with_payload: true, with_vector: true});
        assert.deepEqual(ids(near.points), [4, 2]);
        assert.deepEqual(near.points[0].vector, [0.18, 0.01, 0.85, 0.8]);
        assert.ok(!ids((await client.query(name, {query: 4})).points).includes(4));
        const lists = await client.queryBatch(name, {searches: [{query: vector, filter}, {query: {order_by: 'count'}}]});
        assert.deepEqual(lists.map((one) => one.points.length), [2, 2]);
        const fused = await client.query(name, {prefetch: [{query: vector, limit: 2}, {query: 3, limit: 2}], query: {fusion: 'rrf'}});
        assert.ok(fused.points.length >= 2);
        const liked = await older.recommend(name, {positive: [4], negative: [2], limit: 2});
        assert.equal(liked.length, 2);
        const {groups} = await client.queryGroups(name, {query: vector, group_by: 'city', group_size: 1, limit: 2});
        assert.deepEqual(groups.map((g) => [g.id, ids(g.hits)]), [['London', [4]], ['Moscow', [4]]]);
    },

    async formula() {
        const points = ['h1', 'p', 'li'].map((tag, i) => ({id: 100 + i, vector: [0.4, 0.6, 0.3, 0.7], payload: {tag}}));
        completed(await client.upsert(name, {wait: true, points}));
        const bonus = (by, tags) => ({mult: [by, {key: 'tag', match: {any: tags}}]});
        const {points: found} = await client.query(name, {
            prefetch: {query: [0.2, 0.8, 0.1, 0.9], limit: 50},
            query: {formula: {sum: ['$score', bonus(0.5, ['h1', 'h2']), bonus(0.25, ['p', 'li'])]}},
        });
        assert.deepEqual(ids(found).slice(0, 3), [100, 101, 102]);
        assert.ok(Math.abs(found[0].score - found[1].score - 0.25) < 1e-5);
        completed(await client.delete(name, {wait: true, points: [100, 101, 102]}));
    },

    async payloads() {
        const payload = async (id) => (await client.retrieve(name, {ids: [id]}))[0].payload;
        completed(await client.setPayload(name, {payload: {seen: true}, points: [10]}));
        assert.deepEqual(await payload(10), {tag: 'a', seen: true});
        completed(await client.overwritePayload(name, {payload: {kind: 1}, filter: {must: [{key: 'tag', match: {value: 'b'}}]}}));
        assert.deepEqual(await payload(11), {kind: 1});
        completed(await client.deletePayload(name, {keys: ['tag'], points: [10]}));
        assert.deepEqual(await payload(10), {seen: true});
        completed(await client.clearPayload(name, {points: [10]}));
        assert.deepEqual(await payload(10), {});
    },

    async changes() {
        completed(await client.updateVectors(name, {points: [{id: 11, vector: [9, 0, 0, 0]}]}));
        assert.deepEqual(ids(await older.search(name, {vector: [1, 0, 0, 0], limit: 1})), [11]);
        const done = await client.batchUpdate(name, {
            operations: [
                {upsert: {points: [{id: 12, vector: [1, 1, 1, 1]}]}},
                {set_payload: {payload: {tag: 'new'}, points: [12]}},
                {delete: {points: [10]}},
            ],
        });
        assert.equal(done.length, 3);
        done.forEach(completed);
        assert.deepEqual(await client.retrieve(name, {ids: [10, 12]}), [{id: 12, payload: {tag: 'new'}}]);
        completed(await client.delete(name, {wait: true, filter: {must: [{key: 'tag', match: {value: 'new'}}]}}));
        assert.deepEqual(await client.count(name), {count: 7});
    },

    async snapshots() {
        const made = await client.createSnapshot(name);
        completed(await client.delete(name, {wait: true, points: [1, 2, 3]}));
        assert.deepEqual((await client.listSnapshots(name)).map((s) => s.name), [made.name]);
        assert.equal(await client.recoverSnapshot(name, {location: made.name}), true);
        assert.equal(await client.deleteSnapshot(name, made.name), true);
        assert.deepEqual(await client.listSnapshots(name), []);
        assert.deepEqual(await client.count(name), {count: 7});
    },

    async end() {
        assert.equal(await client.deleteCollection(name), true);
        assert.deepEqual(await client.getAliases(), {aliases: []});
    },
};

for (const [step, run] of Object.entries(steps)) {
    try {
        await run();
    } catch (error) {
        console.error(`${step}: ${error.stack}\n${JSON.stringify(error.data ?? null)}`);
        process.exit(1);
    }
    console.log(`${step}: ok`);
}
process.exit(0);
