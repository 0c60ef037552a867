// A graph's transactions in the state machine: stamps, quotas, the account, and what the loader finds.
#include "graph_world.hpp"
#include "storage/apply/graph_header.hpp"

using namespace graph_test;

namespace {

void check_account_is_exact(graph_world& w) {
  const auto counted = recount_points(write_overlay(w.machine.kv()), w.who).value();
  const auto now = w.usage();
  CHECK(now.collections == counted.collections);
  CHECK(now.points == counted.points);
  CHECK(now.bytes == counted.bytes);
}

std::vector<point> points_of(const graph_commit& commit) {
  return std::get<upsert_points_op>(commit.ops.back()).points;
}

/// As a restore does it.
write_outcome restore(graph_world& w, std::vector<point> points) {
  const auto aside = w.machine.one(entry(w.who, {}, build_aside_op{graph_collection_config()})).collection.value();
  REQUIRE(w.machine.one(entry(w.who, aside.id, upsert(std::move(points)))).code == ec::ok);
  auto swap = entry(w.who, aside.id, take_place_op{std::string(graph_collection_name), true});
  swap.limits = w.limits;
  return w.machine.one(swap);
}

std::size_t points_with_vectors(graph_world& w, std::string_view space = "v0") {
  std::size_t count = 0;
  const auto [begin, end] = tenant_keyspace::of_verified_owner(w.who).range(w.id, shard_id{}, 'P');
  const auto visit = [&](std::string_view, std::string_view bytes) {
    const auto record = decode_point("", bytes).value();
    count += static_cast<std::size_t>(std::ranges::count(record.data.named, space, &named_vector::name));
    return true;
  };
  REQUIRE(w.machine.kv().scan(kv_family::points, begin, end, visit).has_value());
  return count;
}

}  // namespace

TEST_CASE("graph: what is loaded is what was committed, and deleted ids do not come back") {
  graph_world w;
  for (const auto* text : {
           "CREATE CONSTRAINT one FOR (p:P) REQUIRE p.i IS UNIQUE",
           "UNWIND range(0, 199) AS i CREATE (:P {i: i})-[:R {w: i / 3.0}]->(:Q:P {name: 'q' + i})",
           "MATCH (p:P) WHERE p.i % 3 = 1 DETACH DELETE p",
           "MATCH (q:Q) WHERE id(q) > 300 DETACH DELETE q",
           "MATCH (p:P)-[r]->(q) WHERE p.i < 50 SET r.w = null, q:Seen REMOVE q:Q",
           "CREATE (brief) DELETE brief",
       }) {
    REQUIRE(w.run(text).code == ec::ok);
    const auto loaded = w.load().value();
    CHECK(loaded->stamp == w.version->stamp);
    CHECK(contents_of(*loaded) == contents_of(*w.version));
    w.version = loaded;
  }
  check_account_is_exact(w);
}

TEST_CASE("graph: a commit is refused unless it follows the state that it read") {
  graph_world w;
  const auto first = commit_of(w.version, "CREATE (:A)");
  const auto rival = commit_of(w.version, "CREATE (:B)");
  const auto after_first = commit_of(first.version, "CREATE (:C)");
  CHECK(w.apply(after_first).code == ec::not_ready);
  CHECK(w.apply(rival).code == ec::ok);
  CHECK(w.apply(first).code == ec::not_ready);
  CHECK(w.apply(after_first).code == ec::not_ready);
  CHECK(w.apply(rival).code == ec::not_ready);
  CHECK(contents_of(*w.load().value()) == contents_of(*rival.version));
}

TEST_CASE("graph: a repeated request gets the first response, and writes nothing") {
  graph_world w;
  const auto send = [&w](const char* response) {
    auto commit = commit_of(w.load().value(), "CREATE ()");
    std::get<commit_graph_op>(commit.ops.front()).response = response;
    auto keyed = w.entry_of(commit);
    keyed.request.bytes[0] = 1;
    return w.machine.one(keyed);
  };
  CHECK_FALSE(send("first").repeated);
  const auto again = send("second");
  CHECK(again.repeated);
  CHECK(again.message == "first");
  CHECK(w.usage().graph.nodes == 1);
}

TEST_CASE("graph: it counts as storage, but as no collection and no vectors") {
  graph_world w;
  w.limits.collections = w.limits.points = 0;
  REQUIRE(w.run("CREATE ()-[:R]->()").code == ec::ok);
  auto now = w.usage();
  CHECK(now.graph == graph_size{2, 1, now.bytes});
  CHECK(now.has_data());
  CHECK(now.total.vectors_inserted + now.total.collections_created + now.collections + now.points == 0);
  CHECK(w.machine.machine().totals().points == 0);
  check_account_is_exact(w);

  SUBCASE("deleted") { REQUIRE(w.machine.one(entry(w.who, w.id, delete_collection_op{})).code == ec::ok); }
  SUBCASE("erased") { REQUIRE(w.machine.one(entry(w.who, {}, erase_tenant_op{})).code == ec::ok); }
  now = w.usage();
  CHECK_FALSE(now.has_data());
  CHECK(now.bytes + now.points + now.total.vectors_deleted + now.total.collections_deleted == 0);
  CHECK(w.load().value()->stamp == 0);
}

TEST_CASE("graph: quotas are exact, and never refuse shrinking") {
  graph_world w;
  w.limits.graph = {3, 1, std::nullopt};
  REQUIRE(w.run("CREATE ()-[:R]->(), ()").code == ec::ok);
  CHECK(w.run("CREATE ()").quota.value().type == quota_type::node_count);
  CHECK(w.run("MATCH (n) WHERE id(n) = 0 CREATE (n)-[:R]->(n)").quota.value().type == quota_type::relationship_count);
  w.limits.graph.bytes = w.usage().graph.bytes;
  CHECK(w.run("MATCH (n) SET n.a = 1").quota.value().type == quota_type::graph_storage);
  w.limits = {.bytes = w.usage().bytes};
  CHECK(w.run("MATCH (n) SET n.a = 1").quota.value().type == quota_type::storage);
  w.limits = {.no_growth = true};
  CHECK(w.run("CREATE ()").code == ec::quota_exceeded);
  CHECK(contents_of(*w.load().value()) == contents_of(*w.version));
  w.limits = {.bytes = 1, .graph = {1, 0, 1}};
  CHECK(w.run("MATCH (n) WHERE id(n) = 2 DELETE n").code == ec::ok);
  check_account_is_exact(w);
}

TEST_CASE("graph: nothing but a commit changes its collection") {
  graph_world w;
  REQUIRE(w.run("CREATE ()").code == ec::ok);
  const auto other = make(w.machine, w.who, "other");
  const std::string name(graph_collection_name);
  for (const auto& op : std::vector<operation>{upsert({make_point("p", 1)}), delete_points_op{{"graph"}, {}},
                                               rename_collection_op{"x"}, set_ttl_op{1}, create_snapshot_op{"s"}})
    CHECK(w.machine.one(entry(w.who, w.id, op)).code == ec::collection_not_found);
  for (const auto& op : std::vector<operation>{change_aliases_op{{{"alias", name}}},
                                               copy_points_op{w.id, shard_id{}, {"graph"}, true}, commit_graph_op{}})
    CHECK(w.machine.one(entry(w.who, other, op)).code == ec::collection_not_found);
  CHECK(contents_of(*w.load().value()) == contents_of(*w.version));
}

TEST_CASE("graph: a restored one has a new stamp, and is held to the quotas") {
  graph_world w;
  const auto saved = commit_of(w.version, "CREATE ()-[:R]->(), ()");
  REQUIRE(w.run("CREATE (:Later)").code == ec::ok);
  w.limits.graph.nodes = 2;
  CHECK(restore(w, points_of(saved)).quota.value().type == quota_type::node_count);
  CHECK(w.usage().graph.nodes == 1);
  w.limits.graph.nodes = 3;
  const auto restored = restore(w, points_of(saved));
  REQUIRE(restored.code == ec::ok);
  CHECK(contents_of(*w.load().value()) == contents_of(*saved.version));
  check_account_is_exact(w);
  CHECK(w.run("MATCH (n) SET n.stale = true").reason == failure_reason::stale_graph_commit);
  w.id = restored.collection.value().id;
  CHECK(w.run("MATCH (n) SET n.stale = true").code == ec::not_ready);
}

TEST_CASE("graph: points that are no graph are refused, or reported by the loader") {
  graph_world w;
  const auto good = points_of(commit_of(w.version, "CREATE (:A {p: 1})-[:R]->()"));
  const auto with = [&good](std::string_view id, std::string payload) {
    auto points = good;
    std::ranges::find(points, id, [](const point& p) { return p.id.str(); })->payload = std::move(payload);
    return points;
  };
  CHECK(restore(w, with("graph", encode_graph_header({0, 0, 2, 1}))).code == ec::invalid_backup);
  CHECK(restore(w, with("graph", R"({"version":2})")).code == ec::invalid_backup);
  const std::vector<std::pair<std::string_view, std::string>> faults{
      {"graph", encode_graph_header({0, 3, 2, 1})},
      {"graph", encode_graph_header({2, 1, 1, 1})},
      {"n000000000000", R"({"labels":["A","A"]})"},
      {"n000000000000", R"({"properties":{"p":{"x":1}}})"},
      {"n000000000000", R"({"properties":{"p":1,"p":2}})"},
      {"n000000000000", R"({"properties":{"p":[[1]]}})"},
      {"n000000000000", R"({"properties":{"p":{"date":"soon"}}})"},
      {"r000000000000", R"({"type":"R","start":0,"end":7})"},
      {"schema", R"({"indexes":[{"name":"i","unique":false}],"spaces_made":0})"},
  };
  for (const auto& fault : faults) {
    CAPTURE(fault.second);
    REQUIRE(restore(w, with(fault.first, fault.second)).code == ec::ok);
    CHECK(w.load().error().message.starts_with("The stored graph cannot be read"));
  }
  const auto check = [&w](std::vector<point> points) {
    const auto id = restore(w, std::move(points)).collection.value().id;
    return check_restored_graph(w.machine.kv(), context_mint::tenant(w.who), id);
  };
  CHECK(check(good).has_value());
  CHECK(check(with(faults.back().first, faults.back().second)).error().code == ec::invalid_backup);
}

TEST_CASE("graph: a load ends when its indexes outgrow the node's memory") {
  graph_world w;
  REQUIRE(w.run("UNWIND range(1, 20) AS i CREATE (:D {t: reduce(s = '', n IN range(1, 500) | s + ' w' + i + 'x' + n)})")
              .code == ec::ok);
  memory_budget budget(4 << 20);
  const auto load = [&] {
    const auto size = w.usage().graph;
    return load_graph(w.machine.kv(), context_mint::tenant(w.who), charge_load(budget, size.nodes, size.bytes).value());
  };
  CHECK(load().has_value());
  for (int i = 0; w.version->data->memory_bytes() <= budget.limit(); ++i)
    REQUIRE(w.run("CREATE FULLTEXT INDEX FOR (d:D) ON EACH [d.t, d.p" + std::to_string(i) + "]").code == ec::ok);
  CHECK(load().error().code == ec::query_limit_exceeded);
  CHECK(budget.used(memory_use::loads) == 0);
}

TEST_CASE("graph: a vector index is filled and emptied in steps, also across a reload") {
  graph_world w;
  constexpr std::size_t nodes = 4500;
  REQUIRE(w.run("UNWIND range(1, 4500) AS i CREATE (:D {e: [x IN range(1, 512) | toFloat(x + i)]})").code == ec::ok);
  const auto finish_rewrite = [&w] {
    int steps = 0;
    for (w.version = w.load().value(); w.version->schema->pending; w.version = w.load().value(), ++steps)
      REQUIRE(w.apply(make_rewrite_step(w.version, test_options)).code == ec::ok);
    return steps;
  };
  const auto after = gq::memory_graph::fork(w.version->data);
  gq::graph_writer writer(*after);
  gq::index_definition index{"v", gq::entity_kind::node, writer.intern("D"), {writer.intern("e")}};
  index.kind = gq::index_kind::vector;
  index.dimensions = 512;
  writer.create_index(index, false);
  REQUIRE(w.apply(make_commit(w.version, after->checkpoint(), writer.finish(), test_options)).code == ec::ok);
  CHECK_FALSE(w.version->schema->spaces.at("v").filled);
  CHECK(points_with_vectors(w) < nodes);
  CHECK(finish_rewrite() > 0);
  CHECK(w.version->schema->spaces.at("v").filled);
  CHECK(points_with_vectors(w) == nodes);

  REQUIRE(w.run("MATCH (d:D) WHERE id(d) < 10 REMOVE d:D").code == ec::ok);
  CHECK(points_with_vectors(w) == nodes - 10);
  REQUIRE(w.run("DROP INDEX v").code == ec::ok);
  finish_rewrite();
  CHECK(points_with_vectors(w) == 0);
  CHECK(points_with_vectors(w, "d512") == nodes);
  check_account_is_exact(w);
}
