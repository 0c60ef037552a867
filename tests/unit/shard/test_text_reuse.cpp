// Builds copy the postings of their sources, and get the bytes that analysing the texts gives (ADR 0102).
#include <doctest/doctest.h>

#include "shard_world.hpp"
#include "storage/segment/segment_writer.hpp"
#include "storage/text/stem_cache.hpp"
#include "storage/text/token_steps.hpp"

namespace waggle::test {
namespace {

std::shared_ptr<mutable_segment> run_of_texts(std::uint64_t& seq, const text_analysis& analysis, bool with_words) {
  const std::vector<std::string> odd{"", "???", "parseHTTPHeader C++ a_b", "Crème brûlée 蜂蜜", std::string(1500, 'x')};
  row_source_of_chance chance(seq, 2);
  auto run = std::make_shared<mutable_segment>(metric::dot, 2, 700, true, analysis);
  while (!run->full()) {
    ++seq;
    auto next = chance.make(seq, std::to_string(seq));
    auto text = odd[chance.below(with_words ? odd.size() : 2)];
    if (with_words && seq % 3 != 0) text += " only" + std::to_string(seq) + " " + chance.words(chance.below(200));
    next.data.payload = seq % 7 == 0 ? "{}" : R"({"content":")" + text + "\"}";
    run->append(std::move(next));
  }
  return run;
}

TEST_CASE("text reuse: a merge writes the file that analysing its live rows gives") {
  const std::atomic<bool> never{false};
  const scratch_directory directory;
  const text_analysis wanted{text_tokenizer::standard, true}, other{};
  shard_config config{key_of(1), metric::dot, 2, {}, encoding::none, directory.path(), {}};
  config.bounds.graph_rows_min = 1'000'000;
  const seq_range range{seq_no(1), seq_no(1'000'000)};
  std::uint64_t seq = 0;
  std::vector<build_job::source> sources;
  std::vector<picked_row> live;
  for (int kind = 0; kind < 10; ++kind) {
    config.analysis = kind % 3 == 1 ? other : wanted;
    std::shared_ptr<row_run> run = run_of_texts(seq, config.analysis, kind != 2 && kind != 3);
    if (kind % 2 == 0) {
      const build_job seal(job_kind::build, config, {std::to_string(kind), range}, {{run, 700}});
      run = std::make_shared<sealed_run>(seal.run(never).value().file);
    }
    for (std::uint32_t number = 0; number < 700; ++number) {
      if (number % 11 == 0 || number > 690)
        run->mark_deleted(number, range.last.value);
      else
        live.push_back({run.get(), number});
    }
    sources.push_back({run, 700});
  }
  config.analysis = wanted;
  REQUIRE(build_job(job_kind::build, config, {"merged", range}, sources).run(never).has_value());
  segment_plan plan{config.key, config.measure, config.dimension, range, std::nullopt};
  plan.analysis = wanted;
  REQUIRE(write_segment(directory.path() + "/analysed", plan, live, never).has_value());
  CHECK((read_file(directory.path() + "/merged") == read_file(directory.path() + "/analysed")));
}

TEST_CASE("text reuse: no payload of an indexed row is read") {
  struct counting_source final : row_source {
    row_fields row(std::size_t number) const override {
      ++reads;
      return run->row(number);
    }
    const document_terms* terms(std::size_t number) const override { return run->terms(number); }
    std::shared_ptr<mutable_segment> run;
    mutable std::size_t reads = 0;
  } source;
  const std::atomic<bool> never{false};
  std::uint64_t seq = 0;
  source.run = run_of_texts(seq, {}, true);
  const std::vector<picked_row> rows{{&source, 0}, {&source, 4}, {&source, 600}};
  segment_plan plan;
  const auto analysed = text_section(plan, rows, never);
  const auto file = postings_view::open(std::as_bytes(std::span(analysed))).value();
  REQUIRE(std::exchange(source.reads, 0) == 3);

  indexed_text index{&source, &plan.analysis, nullptr, &source.run->lists()->words, &source.run->lists()->as_written};
  plan.texts = {&index, 1};
  CHECK(text_section(plan, rows, never) == analysed);
  index = {&source, &plan.analysis, &file};
  CHECK(text_section(plan, std::vector<picked_row>{{&source, 0}, {&source, 1}, {&source, 2}}, never) == analysed);
  CHECK(source.reads == 0);
}

TEST_CASE("text reuse: cached stems are Snowball's, also after evictions") {
  std::string made;
  std::size_t calls = 0;
  const auto snowball = [&](std::string_view word) {
    ++calls;
    stem_token(made.assign(word), "english");
    return std::string_view(made);
  };
  std::vector<std::string> words{"dying", "skies", "happy", "hoping", "'tis", "cafés", "a", std::string("a\0", 2)};
  const std::vector<std::string> endings{"", "s", "y", "ing", "ies", "ational", "ibility", "é"};
  std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): reproducible
  while (words.size() < 60'000) {
    std::string word(1 + random() % 12, ' ');
    for (char& c : word) c = "aeiybltsn"[random() % 9];
    words.push_back(word + endings[random() % endings.size()]);
  }
  stem_cache cache;
  std::size_t wrong = 0;
  for (int pass = 0; pass < 2; ++pass)
    for (const auto& word : words) {
      const std::string expected(snowball(word));
      for (int again = 0; again < 2; ++again) wrong += cache.stem(word, snowball) == expected ? 0 : 1;
    }
  CHECK(wrong == 0);
  calls = 0;
  for (int again = 0; again < 5; ++again) CHECK(cache.stem("hurrying", snowball) == "hurri");
  CHECK(calls == 1);
}

}  // namespace
}  // namespace waggle::test
