// A filter's matches among long vectors are scanned by 4-bit codes, and the answers equal those of an exact search.
#include <array>
#include <random>

#include "storage/index/four_bit_codes.hpp"
#include "storage/shard/match_scan.hpp"
#include "tests/unit/shard/searched_shard.hpp"

namespace waggle::test {
namespace {

/// Points of 12 dimensions, projected into many.
class projected_points {
 public:
  static constexpr std::uint32_t dimension = 300;

  explicit projected_points(std::uint32_t seed) : random_(seed) {
    for (auto& axis : axes_)
      for (float& value : axis) value = normal_(random_);
  }

  std::vector<float> around(std::vector<float> centre, float spread) {
    for (const auto& axis : axes_) {
      const float weight = spread * normal_(random_);
      for (std::size_t i = 0; i < dimension; ++i) centre[i] += weight * axis.at(i);
    }
    return centre;
  }
  std::vector<float> anywhere() { return around(std::vector<float>(dimension, 1), 1); }

 private:
  std::mt19937 random_;
  std::normal_distribution<float> normal_;
  std::array<std::array<float, dimension>, 12> axes_{};
};

/// Of the rows whose `n` is 1, a quarter lies closer to `crowd` than 4-bit codes resolve, and some are deleted.
void fill_with_crowd(shard_and_model& shard, projected_points& points, const std::vector<float>& crowd) {
  constexpr std::size_t rows = 7000;
  for (std::size_t n = 0; n < rows; ++n) {
    auto added = shard.chance.make(++shard.seq, "p" + std::to_string(n));
    added.data.vector = n % 32 == 1 ? points.around(crowd, 0.01F) : points.anywhere();
    added.data.payload = "{\"n\":" + std::to_string(n % 8) + "}";
    shard.insert(std::move(added));
  }
  shard.core.freeze();
  build_all(shard.core);
  for (std::size_t n = 1; n < rows; n += 56) shard.erase("p" + std::to_string(n));
}

}  // namespace

TEST_CASE("a scan by 4-bit codes finds the nearest matches, also in a tight cluster") {
  for (const auto measure : {metric::cosine, metric::euclidean, metric::dot}) {
    CAPTURE(measure);
    projected_points points(5);
    shard_and_model shard(measure, projected_points::dimension, 1000);
    const auto crowd = points.anywhere();
    fill_with_crowd(shard, points, crowd);
    const auto view = shard.core.publish();
    const auto& file = *view->parts().front().rows->file();
    REQUIRE(has_four_bits(*file.vectors().codes) == four_bit_codes::is_supported());
    const auto accept = filter_of(R"({"must":[{"key":"n","match":{"value":1}}]})");
    while (!file.values().select(accept)) {
    }
    for (int i = 0; i < 60; ++i) {
      const auto vector = i % 2 == 0 ? points.anywhere() : points.around(crowd, 0.01F);
      auto query = query_for(vector, i % 3 == 0 ? 100 : 10, &accept);
      const auto by_codes = view->search(query);
      query.exact = true;
      const auto exact = view->search(query);
      CHECK(answers_of(by_codes) == answers_of(exact));
      // Candidates are measured again, which a scan by floats does not do.
      CHECK((by_codes->explain.distances > exact->explain.distances) == four_bit_codes::is_supported());
    }
  }
}

}  // namespace waggle::test
