// A shard whose text analysis changes, and the formats that text analysis and model metering add.
#include <doctest/doctest.h>

#include <cstdlib>

#include "shard_world.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"
#include "storage/text/postings.hpp"
#include "storage/text/word_lists.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {

std::string stored_bytes(const std::string& name, const std::string& bytes) {
  const auto path = WAGGLE_GOLDEN "/" + name;
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) write_file(path, bytes);
  CHECK(bytes == read_file(path));
  return read_file(path);
}

text_analysis german_analysis() { return {text_tokenizer::standard, true, "german"}; }

std::vector<std::string> ids_with(shard_core& core, std::string_view query) {
  text_query wanted;
  wanted.text = query;
  wanted.limit = 10;
  std::vector<std::string> ids;
  for (const auto& hit : core.publish()->search_text(wanted).hits) ids.emplace_back(hit.row.id);
  std::ranges::sort(ids);
  return ids;
}

}  // namespace

TEST_CASE("analysis: each segment is searched by its own until it is built again") {
  const scratch_directory directory;
  shard_config config;
  config.dimension = 1;
  config.directory = directory.path();
  shard_core core(config);
  const auto add = [&core](std::uint64_t n) {
    REQUIRE(core.insert({seq_no(n), {point_id::from_integer(n), {1}, R"({"content":"alte Häuser"})", {}}}).has_value());
  };
  using ids = std::vector<std::string>;
  add(1);
  core.freeze();
  build_all(core);
  add(2);
  core.freeze();
  const auto running = core.next_job();
  REQUIRE(running.has_value());
  add(3);
  core.set_analysis(german_analysis());
  add(4);
  CHECK(ids_with(core, "Häuser") == ids{"1", "2", "3", "4"});
  CHECK(ids_with(core, "\"alte Häuser\"") == ids{"1", "2", "3", "4"});
  CHECK(ids_with(core, "Haus") == ids{"4"});
  const std::atomic<bool> never{false};
  core.install(running->run(never).value());
  CHECK(ids_with(core, "Häuser") == ids{"1", "2", "3", "4"});
  CHECK(build_all(core) > 0);
  CHECK(ids_with(core, "Haus") == ids{"1", "2", "3", "4"});
  CHECK(core.publish()->live().text_length == 8);

  auto with_stop_words = german_analysis();
  with_stop_words.stop_words = std::make_shared<const ids>(ids{"alte"});
  core.set_analysis(with_stop_words);
  CHECK(build_all(core) == 0);
  CHECK(ids_with(core, "alte").empty());
}

TEST_CASE("analysis: postings of versions 3 and 4 name it, and the terms of each setting stay") {
  // Never change this text: golden files hold its terms.
  const std::string_view text = "l'été ILIK İzmir'de Häuser 학교에서는 C++ parse_HTTPHeader.v2 sha256 Łódź aimée";
  const std::vector<text_field> fields{{"body", 1}, {"title", 3}};
  const std::pair<const char*, text_analysis> settings[] = {
      {"postings_v3_german.bin", german_analysis()},
      {"postings_v3_code.bin", {text_tokenizer::code, false, "turkish"}},
      {"postings_v4_fields.bin", {.fields = std::make_shared<const std::vector<text_field>>(fields)}}};
  for (const auto& [name, analysis] : settings) {
    postings_builder builder;
    word_lists_builder words;
    const auto keep = [&words](std::string_view word, std::uint64_t) { words.add(0, word); };
    builder.add(0, analyze_document(text, keep, analysis));
    const postings_data golden{stored_bytes(name, builder.finish(words.finish(), analysis).bytes)};
    const auto view = postings_view::open(golden.span()).value();
    CHECK(view.analysis().indexes_like(analysis));
    CHECK(view.words() != nullptr);
    for (const auto term : analyze_plain_query(text, analysis).terms) CHECK_FALSE(view.find(term).done());
    constexpr std::size_t analysis_at = 32;
    for (auto at = analysis_at; at < analysis_at + 3 + analysis.language.size(); ++at) {
      auto damaged = golden;
      damaged.bytes[at] = '\x7f';
      CHECK(postings_view::open(damaged.span()).has_error());
    }
  }
}

TEST_CASE("analysis: log entry 6, and tenant record and usage mark 7 have the use of models") {
  const model_usage used{1, 200, 30'000, 4'000'000};
  log_entry entry;
  entry.parts.push_back({shard_id{}, {count_reads_op{{{key_of(1).owner, 5, 6, 7, 8, 9, used}, {key_of(2).owner, 1}}}}});
  const auto logged = read_file(WAGGLE_GOLDEN "/log_entry_v6.bin");
  CHECK(encode_entry(decode_entry(logged).value()) == encode_entry(entry));
  const auto lines = std::get<count_reads_op>(decode_entry(logged).value().parts[0].ops[0]).lines;
  CHECK(lines.at(0).models == used);
  CHECK_FALSE(lines.at(1).models.any());

  tenant_record tenant;
  tenant.now.total.models = used;
  tenant.reporting = tenant.now;
  tenant.backup_bytes = 70'000;
  const auto read = decode_tenant(stored_bytes("tenant_v7.bin", encode_tenant(tenant))).value().record;
  CHECK(read.now.total == tenant.now.total);
  CHECK(read.reporting.value().total.models == used);
  CHECK(read.backup_bytes == 70'000);
  CHECK(decode_mark(read_file(WAGGLE_GOLDEN "/mark_v7.bin")).value().total.models == used);
}
