// node session.mjs HOST:PORT KEY READ_ONLY_KEY. Prints the name of each check that passes.
import assert from "node:assert/strict";
import neo4j from "neo4j-driver";

const [address, key, readOnlyKey] = process.argv.slice(2);
const { int, types } = neo4j;
const driver = neo4j.driver(`neo4j://${address}`, neo4j.auth.basic("waggle", key));
const valueOf = async (running) => (await running).records[0].get(0);
const count = async () => (await valueOf(driver.executeQuery("MATCH (n) RETURN count(n)"))).toNumber();

const checks = {
  async values(session) {
    const ints = (...numbers) => numbers.map((number) => int(number));
    const values = {
      "[true, -17, 9223372036854775807, 1.5, 'é🐝', {a: []}]": [true, int(-17), int("9223372036854775807"), 1.5, "é🐝", { a: [] }],
      "date('1815-12-10')": new types.Date(...ints(1815, 12, 10)),
      "localtime('23:59:59.000000001')": new types.LocalTime(...ints(23, 59, 59, 1)),
      "time('01:02-01:30')": new types.Time(...ints(1, 2, 0, 0, -5400)),
      "localdatetime('1969-12-31T23:59:59.5')": new types.LocalDateTime(...ints(1969, 12, 31, 23, 59, 59, 5e8)),
      "datetime('2020-02-29T01:02-01:30')": new types.DateTime(...ints(2020, 2, 29, 1, 2, 0, 0, -5400)),
      "datetime('2021-07-01T12:00[Europe/Paris]')": new types.DateTime(...ints(2021, 7, 1, 12, 0, 0, 0, 7200), "Europe/Paris"),
      "duration('P14M-3DT4.25S')": new types.Duration(...ints(14, -3, 4, 25e7)),
    };
    for (const [literal, value] of Object.entries(values)) {
      const [record] = (await session.run(`RETURN ${literal} AS v, $value = ${literal} AS same, $none AS none`, { value, none: null })).records;
      assert.equal(JSON.stringify(record.toObject()), JSON.stringify({ v: value, same: true, none: null }));
    }
    const large = "é".repeat(200_000);
    assert.equal(await valueOf(session.run("RETURN $large", { large })), large);
  },

  async graph() {
    const { records, summary } = await driver.executeQuery("CREATE p = (a:A {name: 'a'})<-[t:T {w: 0.5}]-(b) RETURN a, t, b, p");
    const { a, t, b, p } = records[0].toObject();
    assert.deepEqual([a.labels, a.properties, t.type, t.properties], [["A"], { name: "a" }, "T", { w: 0.5 }]);
    assert.deepEqual([t.startNodeElementId, t.endNodeElementId], [b.elementId, a.elementId]);
    assert.deepEqual([p.start, p.segments[0].relationship, p.end], [a, t, b]);
    const { nodesCreated, relationshipsCreated, propertiesSet } = summary.counters.updates();
    assert.deepEqual([nodesCreated, relationshipsCreated, propertiesSet, summary.queryType], [2, 1, 2, "rw"]);
    assert.match(summary.server.agent, /^Waggle\//);
  },

  async fetching(session) {
    const numbers = "UNWIND range(1, 10) AS i RETURN i * $factor";
    const results = await session.executeRead((tx) => Promise.all([1, 2].map((factor) => tx.run(numbers, { factor }))));
    const sums = results.map(({ records }) => records.reduce((sum, record) => sum + record.get(0), 0));
    assert.deepEqual(sums, [55, 110]);
  },

  async transactions(session) {
    for (const [end, expected] of [["rollback", 2], ["commit", 3]]) {
      const tx = session.beginTransaction();
      await tx.run("CREATE (:Counter {n: 0})");
      assert.equal(await count(), 2);
      await tx[end]();
      assert.equal(await count(), expected);
    }
    const seen = [];
    await session.executeWrite(async (tx) => {
      seen.push((await valueOf(tx.run("MATCH (c:Counter) RETURN c.n"))).toNumber());
      if (seen.length === 1) await driver.executeQuery("MATCH (c:Counter) SET c.n = 10");
      await tx.run("MATCH (c:Counter) SET c.n = $n", { n: seen.at(-1) + 1 });
    });
    assert.deepEqual(seen, [0, 10]);
  },

  async errors(session) {
    await assert.rejects(session.run("RETURN"), { code: "Neo.ClientError.Statement.SyntaxError", retryable: false });
    await assert.rejects(driver.executeQuery("MATCH (a:A) DELETE a"), { code: "Neo.ClientError.Schema.ConstraintValidationFailed" });
    await assert.rejects(session.run("RETURN $point", { point: new types.Point(int(1), 1, 2) }), /parameter is not valid/);
    assert.equal(await count(), 3);
  },

  async keys() {
    const auth = neo4j.auth.bearer(readOnlyKey);
    assert.equal(await valueOf(driver.executeQuery("MATCH (a:A) RETURN a.name", {}, { auth })), "a");
    await assert.rejects(driver.executeQuery("CREATE ()", {}, { auth }), { code: "Neo.ClientError.Security.Forbidden" });
    assert.equal(await driver.verifyAuthentication(), true);
    const stranger = neo4j.driver(`neo4j://${address}`, neo4j.auth.basic("waggle", "wrong"));
    await assert.rejects(stranger.executeQuery("RETURN 1"), { code: "Neo.ClientError.Security.Unauthorized" });
    await stranger.close();
  },
};

for (const [name, check] of Object.entries(checks)) {
  const session = driver.session({ fetchSize: 3 });
  await check(session);
  await session.close();
  console.log(name);
}
await driver.close();
