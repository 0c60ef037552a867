#pragma once
// The kinds of vector that a collection declares and a point has (ADR 0076). Pure values; any thread.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace waggle {

enum class metric : std::uint8_t { cosine = 0, euclidean = 1, dot = 2, manhattan = 3 };

/// Under these metrics clients see a distance, and the least is the best.
constexpr bool is_distance(metric measure) { return measure == metric::euclidean || measure == metric::manhattan; }

struct hnsw_params {
  std::uint32_t m = 16;
  std::uint32_t ef_construction = 200;
  std::uint32_t ef_search = 100;
  bool operator==(const hnsw_params&) const = default;
};

enum class vector_kind : std::uint8_t { dense, sparse, multi };

/// The precision in which numbers are stored and billed. In memory they are floats.
enum class datatype : std::uint8_t { float32, float16, uint8 };

constexpr std::size_t width_of(datatype type) {
  if (type == datatype::float32) return 4;
  return type == datatype::float16 ? 2 : 1;
}

/// What is fixed for the life of a vector space. Each stored vector repeats it, so a shard indexes a row without
/// knowing the collection's newest configuration.
struct vector_layout {
  vector_kind kind = vector_kind::dense;
  metric measure = metric::dot;
  datatype stored_as = datatype::float32;
  std::uint32_t dimension = 0;  ///< of each vector of a multivector; 0 for a sparse one
  bool operator==(const vector_layout&) const = default;
};

/// A multivector's vectors lie end to end in `values`. Only a sparse vector has `indices`, which ascend.
struct named_vector {
  std::string name;
  vector_layout layout;
  std::vector<float> values;
  std::vector<std::uint32_t> indices;
  bool operator==(const named_vector&) const = default;
};

/// A named vector as its collection declares it.
struct vector_space {
  std::string name;
  vector_layout layout;
  hnsw_params hnsw;                   ///< dense only
  std::string quantization = "none";  ///< likewise
  bool idf = false;                   ///< sparse only: a query is weighted by inverse document frequency
  bool operator==(const vector_space&) const = default;
};

/// What a collection declares beside the dimension and metric of its default vector.
struct vector_schema {
  datatype default_stored_as = datatype::float32;
  bool default_optional = false;    ///< points may lack the default vector
  std::vector<vector_space> named;  ///< sorted by name

  const vector_space* find(std::string_view name) const {
    const auto found =
        std::find_if(named.begin(), named.end(), [name](const vector_space& one) { return one.name == name; });
    return found == named.end() ? nullptr : &*found;
  }
  bool operator==(const vector_schema&) const = default;
};

/// Adds `item` to a list that is sorted by name, in the place of one with the same name.
template <class Named>
void put_by_name(std::vector<Named>& list, Named item) {
  const auto at = std::find_if(list.begin(), list.end(), [&item](const Named& one) { return one.name >= item.name; });
  if (at != list.end() && at->name == item.name) {
    *at = std::move(item);
  } else {
    list.insert(at, std::move(item));
  }
}

namespace limits {
inline constexpr std::size_t named_vectors_max = 256;  ///< of a collection
inline constexpr std::size_t vector_name_bytes_max = 200;
inline constexpr std::size_t multivector_floats_max = 1U << 20;
}  // namespace limits

}  // namespace waggle
