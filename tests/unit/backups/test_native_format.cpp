// Native backups: what was saved comes back, and a file with any byte changed is refused.
#include <rapidcheck.h>

#include <cstdlib>

#include "backup_world.hpp"
#include "storage/backup/native_output.hpp"

using namespace waggle;
using namespace backup_test;
using namespace apply_test;

namespace {
tenant_id fresh_owner() {
  tenant_id id;
  id.bytes = random_uuid_v4();
  return id;
}

point random_point(std::uint32_t dimension) {
  const auto number = [](int from, int to) { return *rc::gen::inRange(from, to); };
  point p;
  p.id = number(0, 3) == 0 ? point_id::from_integer(static_cast<std::uint64_t>(number(0, 1000)))
                           : point_id::trusted("p" + std::to_string(number(0, 1000)) + (number(0, 9) == 0 ? " ü" : ""), false);
  for (std::uint32_t i = 0; i < dimension; ++i) p.vector.push_back(static_cast<float>(number(-100000, 100000)) / 7.0f);
  if (number(0, 3) > 0) {
    json_writer w(p.payload);
    w.begin_object().member("text", "wabe \" \\ \n 蜂").member("n", number(0, 9)).member("big", UINT64_MAX).end_object();
  }
  if (number(0, 3) == 0)
    for (int i = number(1, 5); i > 0; --i) {
      p.sparse.indices.push_back((p.sparse.indices.empty() ? 0 : p.sparse.indices.back()) + static_cast<std::uint32_t>(number(1, 1 << 20)));
      p.sparse.values.push_back(static_cast<float>(number(-50, 50)) / 3.0f);
    }
  if (number(0, 5) == 0) p.expires_ms = 5'000'000 + number(0, 1000);
  return p;
}

bool same(const point& a, const point& b) {
  return a.id == b.id && a.id.integer() == b.id.integer() && a.vector == b.vector && a.payload == b.payload && a.sparse == b.sparse &&
         a.expires_ms == b.expires_ms;
}

/// Never change what this makes: the golden file holds it.
std::filesystem::path golden_backup(machine_world& world) {
  const auto who = owner(7);
  collection_config config;
  config.name = "docs";
  config.dimension = 3;
  config.measure = metric::euclidean;
  config.description = "d";
  config.shard_count = 2;
  config.hnsw.m = 24;
  const auto id = world.one(entry(who, {}, create_collection_op{config})).collection->id;
  make(world, who, "bare");
  point a = make_point("a", 0, R"({"k":1,"s":"ü"})"), b = make_point("b", 0), c;
  a.vector = {1, -2.5f, 0.1f};
  a.sparse = {{1, 70000}, {0.5f, 2}};
  b.vector = {0, 0, 1};
  c.id = point_id::from_integer(42);
  c.vector = {3, 2, 1};
  auto filling = entry(who, id, upsert({a, b}));
  filling.parts.push_back({shard_id(1), {upsert({c})}});
  world.one(filling);
  world.one(entry(who, id, set_expiry_op{"b", 1'800'000'000'000}));
  world.one(entry(who, id, set_notes_op{R"({"indexes":{"k":{"type":"integer"}}})", ""}));
  world.one(entry(who, id, change_aliases_op{{{"latest", "docs"}}}));
  world.one(entry(who, id, set_ttl_op{3600}));
  return save(view_of(world, who, 1'700'000'000'000), world.directory() / "golden.wgb");
}

/// What is in the frames, however LZ4 packs it.
std::vector<std::string> contents(const std::filesystem::path& path) {
  const auto bytes = bytes_of(path);
  std::vector<std::string> out;
  for (std::string_view rest = std::string_view(bytes).substr(std::min(bytes.size(), native::header_bytes)); !rest.empty();) {
    const auto head = native::read_frame_head(rest);
    REQUIRE(head.has_value());
    out.push_back(*native::unpack_frame(rest.substr(0, head->whole()), 1 << 20));
    rest.remove_prefix(head->whole());
  }
  return out;
}
}  // namespace

TEST_CASE("merkle root: as RFC 6962 has it") {
  // The leaves and roots that implementations of Certificate Transparency test with.
  const std::vector<std::string> leaves = {"", std::string(1, '\0'), "\x10", " !", "01", "@ABC", "PQRSTUVW", "`abcdefghijklmno"};
  const std::map<std::size_t, std::string> roots = {{0, "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"},
                                                    {1, "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d"},
                                                    {2, "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125"},
                                                    {3, "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77"},
                                                    {5, "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4"},
                                                    {7, "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c"},
                                                    {8, "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328"}};
  for (const auto& [count, root] : roots) {
    merkle_root tree;
    for (std::size_t i = 0; i < count; ++i) tree.add(merkle_root::of_leaf(leaves[i]));
    CHECK(to_hex(tree.take()) == root);
  }
}

TEST_CASE("native backup: any content comes back") {
  machine_world world;
  CHECK(rc::check("round trip", [&world] {
    const auto who = fresh_owner();
    std::map<std::string, std::map<std::string, point>> expected;
    std::map<std::string, collection_record> records;
    for (int c = *rc::gen::inRange(1, 4); c > 0; --c) {
      collection_config config;
      config.name = "c" + std::to_string(c);
      config.dimension = static_cast<std::uint32_t>(*rc::gen::inRange(1, 20));
      config.measure = *rc::gen::element(metric::cosine, metric::euclidean, metric::dot);
      config.shard_count = static_cast<std::uint32_t>(*rc::gen::inRange(1, 4));
      config.hnsw.ef_search = static_cast<std::uint32_t>(*rc::gen::inRange(10, 200));
      auto made = world.one(entry(who, {}, create_collection_op{config})).collection;
      auto& points = expected[config.name];
      auto filling = entry(who, made->id, upsert({}));
      for (std::uint32_t s = 1; s < config.shard_count; ++s) filling.parts.push_back({shard_id(s), {upsert({})}});
      for (int n = *rc::gen::inRange(0, 40); n > 0; --n) {
        const auto p = random_point(config.dimension);
        if (!points.emplace(p.id.str(), p).second) continue;
        auto& ops = filling.parts[points.size() % config.shard_count].ops;
        std::get<upsert_points_op>(ops.front()).points.push_back(p);
        if (p.expires_ms != 0) ops.emplace_back(set_expiry_op{p.id.str(), static_cast<std::uint64_t>(p.expires_ms)});
      }
      RC_ASSERT(world.one(filling).code == ec::ok);
      records[config.name] = *made;
    }
    const auto file = save(view_of(world, who, 4'000'000), world.directory() / "random.wgb");
    const auto back = read({file});
    if (!back) RC_FAIL(back.error().message);
    RC_ASSERT(back->size() == expected.size());
    for (const auto& [name, points] : expected) {
      const auto& one = back->at(name);
      RC_ASSERT(one.is.config == records[name].config);
      RC_ASSERT(one.is.problem.empty());
      RC_ASSERT(std::ranges::equal(one.points, points, [](const point& a, const auto& b) { return same(a, b.second); }));
      const std::atomic<bool> stop{false};
      point_cursor live(world.kv(), context_mint::tenant(records[name].owner), records[name]);
      RC_ASSERT(*merkle_root_of(live, stop) == std::pair(std::uint64_t{points.size()}, one.is.merkle_root));
    }
  }));
}

TEST_CASE("native backup: any changed byte, any missing end and anything behind it are refused") {
  machine_world world;
  const auto good = golden_backup(world);
  const auto bytes = bytes_of(good);
  const auto bad = world.directory() / "bad.wgb";
  const auto refused = [&bad](const std::string& content) {
    std::ofstream(bad, std::ios::binary | std::ios::trunc) << content;
    const auto back = read({bad}, false);
    return !back && back.error().code == ec::invalid_backup && !back.error().message.empty();
  };
  const auto whole = read({good}, false);
  REQUIRE_MESSAGE(whole.has_value(), whole.error().message);
  for (std::size_t i = 0; i < bytes.size(); ++i)
    for (const int flip : {0x01, 0x80, 0xff}) {
      auto changed = bytes;
      changed[i] = static_cast<char>(changed[i] ^ flip);
      REQUIRE_MESSAGE(refused(changed), "byte ", i);
    }
  for (std::size_t n = 0; n < bytes.size(); ++n) REQUIRE_MESSAGE(refused(bytes.substr(0, n)), "only ", n);
  CHECK(refused(bytes + '\0'));
  CHECK(refused(bytes + bytes));
}

TEST_CASE("native backup: parts that are whole but elsewhere are refused") {
  machine_world world;
  const auto who = owner(3);
  for (const std::string name : {"a", "b"}) {
    const auto id = make(world, who, name);
    for (int n = 0; n < 3; ++n) world.one(entry(who, id, upsert({make_point(name + std::to_string(n), static_cast<float>(n))})));
  }
  const auto good = save(view_of(world, who, 1000), world.directory() / "good.wgb");
  const auto bytes = bytes_of(good);
  std::vector<std::string> frames;
  for (std::string_view rest = std::string_view(bytes).substr(native::header_bytes); !rest.empty();) {
    frames.emplace_back(rest.substr(0, native::read_frame_head(rest)->whole()));
    rest.remove_prefix(frames.back().size());
  }
  REQUIRE(frames.size() == 8);
  const auto bad = world.directory() / "bad.wgb";
  for (std::size_t a = 0; a < frames.size(); ++a)
    for (std::size_t b = 0; b <= frames.size(); ++b) {
      if (a == b) continue;
      auto changed = frames;
      if (b < frames.size())
        std::swap(changed[a], changed[b]);
      else
        changed.erase(changed.begin() + static_cast<std::ptrdiff_t>(a));
      std::ofstream out(bad, std::ios::binary | std::ios::trunc);
      out << bytes.substr(0, native::header_bytes);
      for (const auto& frame : changed) out << frame;
      out.close();
      REQUIRE_MESSAGE(!read({bad}).has_value(), a, " for ", b);
    }
}

TEST_CASE("native backup: the golden file of version 1 is read, and written alike") {
  machine_world world;
  const auto made = golden_backup(world);
  const std::filesystem::path golden = WAGGLE_GOLDEN_DIR "/backup_v1.wgb";
  if (std::getenv("WAGGLE_GOLDEN_WRITE")) std::filesystem::copy_file(made, golden, std::filesystem::copy_options::overwrite_existing);
  REQUIRE(std::filesystem::exists(golden));
  CHECK(contents(golden) == contents(made));
  const auto back = read({golden});
  REQUIRE_MESSAGE(back.has_value(), back.error().message);
  REQUIRE(back->size() == 2);
  const auto& docs = back->at("docs");
  CHECK(docs.is.config.measure == metric::euclidean);
  CHECK(docs.is.config.hnsw.m == 24);
  CHECK(docs.is.config.shard_count == 2);
  CHECK(docs.is.ttl_seconds == 3600);
  CHECK(docs.is.aliases == std::vector<std::string>{"latest"});
  CHECK(docs.is.notes == R"({"indexes":{"k":{"type":"integer"}}})");
  REQUIRE(docs.points.size() == 3);
  CHECK(docs.points[0].id.integer());
  CHECK(docs.points[1].sparse.indices[1] == 70000);
  CHECK(docs.points[1].payload == R"({"k":1,"s":"ü"})");
  CHECK(docs.points[2].expires_ms == 1'800'000'000'000);
  CHECK(back->at("bare").points.empty());
}

TEST_CASE("native backup: the golden file of version 2 has graphs, and none of its bytes can change") {
  machine_world world;
  const auto made = world.directory() / "graphs.wgb";
  const auto file = packed_output::create(made, 0).value();
  const std::atomic<bool> stop{false};
  const work_watch watch(stop);
  native_output out(*file, watch);
  const std::string head = R"({"name":"docs","dimension":2,"metric":"Cosine","metadata":{"vector_count":1},"state":{"collection":1,"shards":[1,0]}})";
  REQUIRE((out.begin(native::version_with_graphs, "{}") && out.begin_collection(head) && out.add(make_point("a", 1)) &&
           out.add_graph({shard_id(0), "one"}) && out.add_graph({shard_id(1), "two"}) && out.end_collection(1) && out.end() && file->finish()));
  const std::filesystem::path golden = WAGGLE_GOLDEN_DIR "/backup_v2.wgb";
  if (std::getenv("WAGGLE_GOLDEN_WRITE")) std::filesystem::copy_file(made, golden, std::filesystem::copy_options::overwrite_existing);
  CHECK(contents(golden) == contents(made));
  const auto graphs = read({golden}).value().at("docs").graphs;
  REQUIRE(graphs.size() == 2);
  CHECK((graphs[1].shard == shard_id(1) && graphs[1].bytes == "two"));
  std::ifstream in(golden, std::ios::binary);
  const std::string bytes(std::istreambuf_iterator<char>(in), {});
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    auto changed = bytes;
    changed[at] ^= 1;
    std::ofstream(made, std::ios::binary) << changed;
    REQUIRE_MESSAGE(!read({made}).has_value(), at);
  }
}
