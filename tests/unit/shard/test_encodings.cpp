// Vectors that stay on disk: searches find and return the same, whatever is in memory of them.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "shard_world.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::test {
namespace {

constexpr std::uint32_t dimension = 96;
constexpr std::size_t rows = 3000;

struct world {
  explicit world(encoding vectors_as, std::size_t graph_rows_min = 1000) {
    config.key = key_of(1);
    config.dimension = dimension;
    config.vectors_as = vectors_as;
    config.directory = directory.path();
    config.bounds.graph_rows_min = graph_rows_min;
    core.emplace(config);
    for (std::uint64_t i = 1; i <= rows; ++i) {
      auto r = chance.make(i, "p" + std::to_string(i));
      r.data.vector = chance.smooth_vector();
      points.rows[r.data.id.str()] = r;
      REQUIRE(core->insert(std::move(r)).has_value());
    }
    core->freeze();
    build_all(*core);
    sweep(*core);
  }
  void erase(std::uint64_t victim, std::uint64_t at) {
    REQUIRE(core->erase(seq_no(victim), seq_no(at)).has_value());
    points.rows.erase("p" + std::to_string(victim));
  }
  const segment& file() { return *core->publish()->parts().front().rows->file(); }

  /// The part of the nearest 10 that searches find; what they return has to be as it was written.
  double recall(const filter* accept = nullptr) {
    const auto view = core->publish();
    std::size_t found = 0, wanted = 0;
    row_source_of_chance questions(99, dimension);
    for (int q = 0; q < 30; ++q) {
      const auto vector = questions.smooth_vector();
      const auto truth = points.search(vector, 10, accept);
      vector_query query{.vector = vector, .limit = 10, .threshold = {}, .accept = accept, .ef = 300};
      const auto hits = view->search(query);
      REQUIRE(hits.has_value());
      CHECK(hits->hits.size() == truth.size());
      for (const auto& hit : hits->hits) {
        CHECK(std::ranges::equal(hit.row.vector, points.rows.at(std::string(hit.row.id)).data.vector));
        found += std::ranges::count(truth, std::string(hit.row.id), &model::answer::id) > 0;
      }
      query.exact = true;
      CHECK(answers_of(view->search(query)) == truth);
      wanted += truth.size();
    }
    return static_cast<double>(found) / static_cast<double>(wanted);
  }

  scratch_directory directory;
  shard_config config;
  row_source_of_chance chance{5, dimension};
  model points{metric::cosine};
  std::optional<shard_core> core;
};

constexpr encoding all[] = {encoding::none, encoding::sq8, encoding::pq, encoding::binary};

}  // namespace

TEST_CASE("what is found does not depend on what is in memory" * doctest::test_suite("full")) {
  for (const auto how : all) {
    CAPTURE(static_cast<int>(how));
    world w(how);
    REQUIRE(w.file().graph() != nullptr);
    CHECK((w.file().vectors().reader != nullptr) == (how != encoding::none));
    CHECK((w.file().graph()->packed != nullptr) == (how != encoding::none));
    CHECK((w.file().vectors().codes->row_bytes() < dimension) == (how == encoding::binary || how == encoding::pq));
    CHECK(w.recall() >= 0.97);
    const auto even = filter_of(R"({"must":[{"key":"even","match":{"value":true}}]})"), few = filter_of(R"({"must":[{"key":"n","range":{"lt":200}}]})");
    CHECK(w.recall(&even) >= 0.97);
    CHECK(w.recall(&few) >= 0.97);
    const auto view = w.core->publish();
    const auto by_words = view->search_text({.text = "bee dance", .limit = 5, .threshold = {}});
    REQUIRE(!by_words.hits.empty());
    for (const auto& hit : by_words.hits)
      CHECK(std::ranges::equal(hit.row.vector, w.points.rows.at(std::string(hit.row.id)).data.vector));
    auto matching = view->matching(&few, 300);
    REQUIRE_FALSE(matching.empty());
    const auto block = w.file().vectors();
    const auto copied = [&](const found_row& found) { return found.row.vector.data() < block.data || found.row.vector.data() >= block.row(rows); };
    CHECK(std::ranges::none_of(matching, copied));
    read_vectors(matching);
    CHECK(std::ranges::all_of(matching, copied) == (how != encoding::none));
    for (const auto& found : matching)
      CHECK(std::ranges::equal(found.row.vector, w.points.rows.at(std::string(found.row.id)).data.vector));
    // An old view goes on when its file is gone.
    std::filesystem::remove(w.directory.path() + "/" + w.core->manifest().segments.front().file);
    CHECK(w.recall() >= 0.97);
  }
}

TEST_CASE("many matches are looked at by their codes, and few of their vectors are read" * doctest::test_suite("full")) {
  for (const auto how : {encoding::sq8, encoding::pq, encoding::binary}) {
    CAPTURE(static_cast<int>(how));
    world w(how);
    const auto most = filter_of(R"({"must":[{"key":"n","range":{"lt":8000}}]})");
    CHECK(w.recall(&most) >= 0.97);
    const auto query = w.chance.smooth_vector();
    const system_clock time;
    const auto hits = w.core->publish()->search({.vector = query, .limit = 10, .threshold = {}, .accept = &most, .ef = 100, .time = &time});
    REQUIRE(hits.has_value());
    const auto& done = hits->explain;
    REQUIRE(done.runs.front().plan == "scan");
    // Each match has a distance from its codes; those that are read get another one.
    CHECK(done.distances > *done.runs.front().matches);
    CHECK(done.distances < *done.runs.front().matches + 300);
  }
}

TEST_CASE("what is in memory is as small as it should be") {
  const auto bytes_of = [](encoding how) {
    world w(how);
    const auto bytes = w.file().bytes();
    return std::pair(bytes.vectors, bytes.index);
  };
  constexpr std::size_t floats = rows * dimension * sizeof(float);
  const auto none = bytes_of(encoding::none), sq8 = bytes_of(encoding::sq8), binary = bytes_of(encoding::binary);
  CHECK(none.first == floats);
  CHECK(sq8.first == 0);
  CHECK(binary.first == 0);
  // The same codes; but a link to one of 3000 rows takes 12 bits, and 8 bytes lie behind the last.
  CHECK(none.second - sq8.second == rows * 32 * (32 - 12) / 8 - 8);
  CHECK(sq8.second - binary.second > floats / 6);
}

TEST_CASE("without a graph vectors are in memory, since each search looks at all of them") {
  world w(encoding::sq8, rows + 1);
  CHECK(w.file().graph() == nullptr);
  CHECK(w.file().vectors().reader == nullptr);
  CHECK(w.recall() == 1);
}

TEST_CASE("vectors are those of the file that was opened, or an error") {
  world w(encoding::sq8);
  const auto block = w.file().vectors();
  const std::uint32_t last = rows - 1;
  std::vector<float> vector(dimension);
  const auto path = w.directory.path() + "/" + w.core->manifest().segments.front().file, away = path + ".away";
  std::filesystem::rename(path, away);
  write_file(path, std::string(std::filesystem::file_size(away), 'x'));
  block.reader->read(block, &last, 1, vector.data());
  CHECK(vector == w.points.rows.at("p" + std::to_string(rows)).data.vector);
  std::filesystem::rename(away, path);
  std::filesystem::resize_file(path, segment_header_bytes);
  CHECK_THROWS_AS(block.reader->read(block, &last, 1, vector.data()), std::system_error);
}

TEST_CASE("files are opened again when the encoding changes, without being written") {
  world w(encoding::none);
  w.erase(7, rows + 1);
  const auto before = w.core->manifest().segments;
  const auto old_view = w.core->publish();
  for (const auto how : {encoding::binary, encoding::sq8, encoding::none}) {
    CAPTURE(static_cast<int>(how));
    w.core->set_encoding(how);
    CHECK(w.core->publish()->parts().front().outdated);
    auto job = w.core->next_job();
    REQUIRE(job.has_value());
    CHECK_FALSE(w.core->next_job().has_value());
    // What is deleted meanwhile stays so.
    const auto victim = 100 + static_cast<std::uint64_t>(how);
    w.erase(victim, rows + 2 + w.core->last_seq().value);
    auto built = job->run(std::atomic<bool>(false));
    REQUIRE(built.has_value());
    w.core->install(std::move(*built));
    CHECK(w.core->manifest().segments == before);
    CHECK(w.core->manifest().obsolete.empty());
    CHECK_FALSE(w.core->next_job().has_value());
    CHECK_FALSE(w.core->publish()->parts().front().outdated);
    CHECK(w.file().vectors_as() == how);
    CHECK(w.recall() >= 0.97);
  }
  CHECK(old_view->live_count() == rows - 1);
  auto opened = shard_core::open(w.core->config(), before);
  CHECK(opened.rejected.empty());
}

TEST_CASE("for product codes a file is written once more, with the links that it had") {
  world w(encoding::none);
  const auto before = w.core->publish();
  w.core->set_encoding(encoding::pq);
  build_all(*w.core);
  CHECK(w.core->manifest().obsolete.size() == 1);
  CHECK(w.file().vectors_as() == encoding::pq);
  CHECK(std::ranges::equal(w.file().graph()->level0, before->parts().front().rows->file()->graph()->level0));
  const auto written = w.core->manifest().segments;
  for (const auto how : {encoding::none, encoding::pq}) {
    w.core->set_encoding(how);
    build_all(*w.core);
    CHECK(w.core->manifest().segments == written);
    CHECK(w.recall() >= 0.97);
  }
}

TEST_CASE("of a file whose rows are mostly dead only the others are looked at") {
  world w(encoding::none);
  for (std::uint64_t victim = 1; victim <= rows - 100; ++victim) w.erase(victim, rows + victim);
  CHECK(w.recall() == 1);
  const auto query = w.chance.smooth_vector();
  CHECK(w.core->publish()->search({.vector = query, .limit = 10, .threshold = {}})->explain.distances == 100);
}

}  // namespace waggle::test
