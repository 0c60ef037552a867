// A collection's notes are parsed once, whatever they hold.
#include <doctest/doctest.h>

#include "storage/apply/collection_record.hpp"
#include "storage/schema/collection_schema.hpp"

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
