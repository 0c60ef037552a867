// What a collection has beside its configuration: further names, and the notes of front ends.
#include "machine_world.hpp"

using namespace waggle;
using namespace apply_test;

namespace {

collection_record record_of(machine_world& w, const tenant_id& who, collection_id id) {
  std::string bytes;
  const auto found = w.kv().get(kv_family::meta, tenant_keyspace::of_verified_owner(who).collection_record(id), bytes);
  REQUIRE((found && *found));
  return *decode_collection(bytes);
}

write_outcome alias(machine_world& w, collection_id any, std::vector<change_aliases_op::change> changes) {
  return w.one(entry(owner(1), any, change_aliases_op{std::move(changes)}));
}

using names = std::vector<std::string>;

}  // namespace

TEST_CASE("aliases share the names of collections") {
  machine_world w;
  const auto who = owner(1);
  const auto docs = make(w, who, "docs"), papers = make(w, who, "papers");
  CHECK(alias(w, docs, {{"now", "docs"}, {"a", "docs"}}).code == ec::ok);
  CHECK(record_of(w, who, docs).aliases == names{"a", "now"});
  collection_config config;
  config.name = "now";
  CHECK(w.one(entry(who, {}, create_collection_op{config})).code == ec::collection_already_exists);
  CHECK(w.one(entry(who, papers, rename_collection_op{"now"})).code == ec::collection_already_exists);
  CHECK(alias(w, docs, {{"papers", "docs"}}).code == ec::collection_already_exists);
  CHECK(w.one(entry(owner(2), {}, create_collection_op{config})).code == ec::ok);
  // They follow a rename and go with their collection.
  CHECK(w.one(entry(who, docs, rename_collection_op{"letters"})).code == ec::ok);
  CHECK(alias(w, docs, {{"later", "now"}}).code == ec::ok);
  CHECK(record_of(w, who, docs).aliases == names{"a", "later", "now"});
  CHECK(w.one(entry(who, docs, delete_collection_op{})).code == ec::ok);
  CHECK(w.one(entry(who, {}, create_collection_op{config})).code == ec::ok);
}

TEST_CASE("an alias moves in one step, and its new holder is told of first") {
  machine_world w;
  const auto docs = make(w, owner(1), "docs"), papers = make(w, owner(1), "papers");
  alias(w, docs, {{"now", "docs"}});
  std::vector<log_entry> one;
  one.push_back(entry(owner(1), papers, change_aliases_op{{{"now", "papers"}}}));
  const auto done = w.apply(std::move(one));
  REQUIRE(done.catalog.size() == 2);
  CHECK(done.catalog[0].record.id == papers);
  CHECK(done.catalog[0].record.aliases == names{"now"});
  CHECK(done.catalog[1].record.aliases.empty());
}

TEST_CASE("aliases that change places lead somewhere after each word to the catalog") {
  machine_world w;
  const auto docs = make(w, owner(1), "docs"), papers = make(w, owner(1), "papers");
  alias(w, docs, {{"blue", "docs"}, {"green", "papers"}});
  std::vector<log_entry> one;
  one.push_back(entry(owner(1), docs, change_aliases_op{{{"blue", "papers"}, {"green", "docs"}}}));
  std::map<std::string, collection_id> leads_to{{"blue", docs}, {"green", papers}};
  for (const auto& change : w.apply(std::move(one)).catalog) {
    std::erase_if(leads_to, [&](const auto& known) { return known.second == change.record.id; });
    for (const auto& name : change.record.aliases) leads_to[name] = change.record.id;
    CHECK(leads_to.size() == 2);
  }
  CHECK((leads_to["blue"] == papers && leads_to["green"] == docs));
  CHECK(record_of(w, owner(1), docs).aliases == names{"green"});
  CHECK(record_of(w, owner(1), papers).aliases == names{"blue"});
}

TEST_CASE("a thousand changes of aliases make one copy of their collection's record") {
  machine_world w;
  const auto docs = make(w, owner(1), "docs");
  change_aliases_op many;
  for (int n = 0; n < 500; ++n) many.changes.insert(many.changes.end(), {{"a" + std::to_string(n), "docs"}, {"a" + std::to_string(n - 1), ""}});
  std::vector<log_entry> one;
  one.push_back(entry(owner(1), docs, std::move(many)));
  CHECK(w.apply(std::move(one)).catalog.size() == 1);
  CHECK(record_of(w, owner(1), docs).aliases == names{"a499"});
}

TEST_CASE("one refused alias, and no other has changed") {
  machine_world w;
  const auto docs = make(w, owner(1), "docs");
  alias(w, docs, {{"a", "docs"}});
  const auto out = alias(w, docs, {{"b", "docs"}, {"a", ""}, {"c", "nowhere"}});
  CHECK(out.code == ec::collection_not_found);
  CHECK(out.message == "Collection 'nowhere' not found");
  CHECK(record_of(w, owner(1), docs).aliases == names{"a"});
  // Nor does the machine remember what was taken back.
  CHECK(alias(w, docs, {{"b", "docs"}}).code == ec::ok);
  CHECK(record_of(w, owner(1), docs).aliases == names{"a", "b"});
  w.reopen();
  CHECK(alias(w, docs, {{"none", ""}, {"a", ""}}).code == ec::ok);
  CHECK(record_of(w, owner(1), docs).aliases == names{"b"});
}

TEST_CASE("notes are written over those that were read, and come with a new collection") {
  machine_world w;
  const auto who = owner(1);
  collection_config config;
  config.name = "docs";
  auto founding = entry(who, {}, create_collection_op{config});
  founding.parts.front().ops.push_back(set_notes_op{"1", ""});
  std::vector<log_entry> one;
  one.push_back(founding);
  const auto made = w.apply(std::move(one));
  REQUIRE(made.outcomes.front().code == ec::ok);
  const auto id = made.outcomes.front().collection->id;
  REQUIRE(made.catalog.size() == 1);
  CHECK(made.catalog.front().record.notes == "1");
  CHECK(w.one(entry(who, id, set_notes_op{"2", "0"})).code == ec::conflict);
  CHECK(w.one(entry(who, id, set_notes_op{"2", "1"})).code == ec::ok);
  CHECK(record_of(w, who, id).notes == "2");
  CHECK(w.one(entry(who, id, set_notes_op{std::string(collection_notes_bytes_max + 1, 'x'), "2"})).code == ec::payload_too_large);
  CHECK(w.one(founding).code == ec::collection_already_exists);
  CHECK(record_of(w, who, id).notes == "2");
}
