// A collection's notes are parsed once, whatever they hold.
#include <doctest/doctest.h>

#include <algorithm>

#include "storage/apply/collection_record.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/schema/schema_memory.hpp"

namespace waggle {

TEST_CASE("schema: a record parses its notes once, and a changed copy parses its own") {
  collection_record record;
  record.notes = R"({"vector":"a","indexes":{"t":{"type":"text","stopwords":"german"}},"metadata":{"m":")" +
                 std::string(200 << 10, 'x') + "\"}}";
  const auto first = record.schema();
  CHECK(first == record.schema());
  auto changed = record;
  changed.notes = R"({"vector":"b"})";
  CHECK(changed.schema()->vector_name() == "b");
  record = changed;
  CHECK(record.schema()->vector_name() == "b");
  CHECK(first->vector_name() == "a");
}

TEST_CASE("schema: one that is far larger than its notes is not kept") {
  collection_record record;
  record.notes = R"({"indexes":{"k":"text")";
  for (int i = 0; i < 5000; ++i) record.notes += ",\"k" + std::to_string(i) + R"(":"text")";
  record.notes += "}}";
  const auto schema = record.schema();
  CHECK(schema->declared_indexes().size() == 5001);
  CHECK(schema.use_count() == 1);
}

TEST_CASE("schema: it is charged while it lives, and large ones are kept only within their share of the budget") {
  const auto with_indexes = [](int count) {
    collection_record record;
    record.notes = R"({"indexes":{"k":"bool")";
    for (int i = 1; i < count; ++i) record.notes += ",\"k" + std::to_string(i) + R"(":"bool")";
    record.notes += "}}";
    return record;
  };
  const auto is_kept = [](const collection_record& record) { return record.schema().use_count() > 1; };
  const auto budget = std::make_shared<memory_budget>(32U << 20U);
  const auto charged = [&budget] { return budget->used(memory_use::indexes); };
  charge_schemas_to(budget);
  CHECK(is_kept(collection_record()));
  {
    std::vector<collection_record> large(30, with_indexes(100));
    const auto kept = static_cast<std::size_t>(std::ranges::count_if(large, is_kept));
    const auto each = schema_bytes(*large.front().schema());
    CHECK(kept == budget->limit() / 32 / each);
    CHECK(charged() == kept * each);
    CHECK(is_kept(with_indexes(5)));
    auto in_use = large.back().schema();
    CHECK(in_use->declared_indexes().size() == 100);
    CHECK(charged() == (kept + 1) * each);
    in_use.reset();
    large.front() = collection_record();
    CHECK(is_kept(large.back()));
  }
  CHECK(charged() == 0);
  charge_schemas_to(nullptr);
}

TEST_CASE("schema: malformed notes and metadata declare nothing") {
  for (const auto* notes :
       {"", "{", "[]", R"({"vector":1,"indexes":[],"params":7,"text_analysis":{"language":"elvish"}})",
        R"({"indexes":{"no path[":"bool"},"params":{"strict_mode_config":{"enabled":1}}})",
        R"({"metadata":{"vector":"v","indexes":{"k":"bool"},"params":{"strict_mode_config":{"enabled":true}}}})"}) {
    const collection_schema schema(notes);
    CHECK(schema.vector_name().empty());
    CHECK(schema.declared_indexes().empty());
    CHECK(schema.strict() == nullptr);
    CHECK(schema.analysis().indexes_like({}));
  }
}

}  // namespace waggle
