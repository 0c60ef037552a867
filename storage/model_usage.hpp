#pragma once
// What a tenant has had embedding and reranking endpoints do. Pure values; any thread.
#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

namespace waggle {

/// For each item of a write, the bytes of the text that a provider has embedded for it, or 0.
using embedded_sizes = std::vector<std::uint64_t>;

struct model_usage {
  std::uint64_t embedded_texts = 0;
  std::uint64_t embedded_bytes = 0;
  std::uint64_t reranked_texts = 0;
  std::uint64_t reranked_bytes = 0;  ///< the query counts once for each text

  bool operator==(const model_usage&) const = default;
  bool any() const { return *this != model_usage{}; }
  model_usage& operator+=(const model_usage& more);
};

struct model_counter {
  std::string_view name;
  std::uint64_t model_usage::* value;
};
/// In the order in which they are stored, by their names in JSON.
inline constexpr std::array<model_counter, 4> model_counters{{
    {"embedded_texts", &model_usage::embedded_texts},
    {"embedded_bytes", &model_usage::embedded_bytes},
    {"reranked_texts", &model_usage::reranked_texts},
    {"reranked_bytes", &model_usage::reranked_bytes},
}};

inline model_usage& model_usage::operator+=(const model_usage& more) {
  for (const auto& counter : model_counters) this->*counter.value += more.*counter.value;
  return *this;
}

}  // namespace waggle
