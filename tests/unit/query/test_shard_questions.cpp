// What a node asks the remote shards of a distributed collection about values of a declared type.
#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "actors/operations/shard_questions.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/shard/shard_core.hpp"

namespace waggle::test {
namespace {

std::string golden_question(const std::string& name) {
  std::ifstream file("tests/golden/" + name + "_v19.bin", std::ios::binary);
  REQUIRE(file.is_open());
  return {std::istreambuf_iterator<char>(file), {}};
}

/// Checks the question's bytes, and answers the golden ones from a shard in which the types matter.
class golden_line final : public shard_line {
 public:
  explicit golden_line(const std::string& name) : shard_line(1), golden_(golden_question(name)) {
    std::uint64_t seq = 0;
    for (const auto* payload : {R"({"n":2,"k":"a"})", R"({"n":2.0,"k":7})", R"({"n":2.5,"k":"b"})", R"({"n":1})"}) {
      row next;
      next.seq = seq_no(++seq);
      next.data.id = point_id::from_integer(seq);
      next.data.vector = {1, 1};
      next.data.payload = payload;
      REQUIRE(core_.insert(std::move(next)).has_value());
    }
    view_ = core_.publish();
  }

  result<std::vector<std::string>> ask(shard_topic topic, std::vector<question> questions) const override {
    REQUIRE((topic == shard_topic::qdrant));
    REQUIRE(questions.front().text == golden_);
    const shard_view::views shards(&view_, 1);
    auto answer = ops::answer_for_shard(shards, golden_, SIZE_MAX);
    REQUIRE(answer.has_value());
    return std::vector{std::move(*answer)};
  }

 private:
  std::string golden_;
  shard_core core_{shard_config{shard_key{}, metric::euclidean, 2, {}, encoding::none, ""}};  // it writes no file
  shard_view::view_ptr view_;
};

filter integer_is_two() {
  static const collection_schema schema(R"({"indexes":{"n":"integer","k":"keyword"}})");
  json_parser parser;
  const auto json = parser.parse(R"({"must":[{"key":"n","match":{"value":2}}]})");
  return filter::parse(json.value(), schema.filters(filter_dialect::qdrant)).value();
}

}  // namespace

TEST_CASE("shard questions: a filter with a typed index has the golden bytes") {
  const auto accept = integer_is_two();
  const auto golden = golden_question("shard_filter");
  std::string written;
  byte_writer w(written);
  scatter::write_filter(w, &accept);
  CHECK(written == golden);
  byte_reader r(golden);
  const auto read = scatter::read_filter(r);
  CHECK(r.done());
  CHECK(read.matches("1", R"({"n":2.0})", false));
  CHECK_FALSE(read.matches("1", R"({"n":2.5})", false));
}

TEST_CASE("shard questions: a typed facet has the golden bytes") {
  const auto remote =
      std::make_shared<const shard_view>(metric::euclidean, 2, std::make_shared<golden_line>("shard_facet"));
  const ops::counts only_keywords{{R"("a")", 1}};
  CHECK(ops::count_values({&remote, 1}, "k", integer_is_two(), index_type::keyword) == only_keywords);
}

TEST_CASE("shard questions: a typed order has the golden bytes") {
  json_parser parser;
  ops::query_step step;
  step.what = ops::query_step::kind::order;
  step.limit = 3;
  step.order = ops::ordering::parse(parser.parse(R"({"key":"n","direction":"desc"})").value()).value();
  step.order->type = index_type::integer;
  std::string ids;
  for (const auto& found : ops::candidates_of_shards(golden_line("shard_order"), step, false)) ids += found.row.id;
  std::ranges::sort(ids);
  CHECK(ids == "124");  // without the type, 2.5 would come first
}

}  // namespace waggle::test
