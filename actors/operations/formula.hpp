#pragma once
// A score that a client computes from other scores and the payload (Qdrant's formula query). Immutable; any thread.
#include <functional>
#include <memory>
#include <optional>
#include <span>

#include "base/json.hpp"
#include "storage/payload/filter.hpp"
#include "storage/segment/row_source.hpp"

namespace waggle {
class row_run;
}

namespace waggle::ops {

struct expression;

class formula {
 public:
  /// `query` is {formula, defaults?}.
  static result<formula> parse(const json_value& query, const filter_context& filters);
  /// `scores`: the point's in each prefetch, where it was found. VALIDATION_ERROR when a value is missing or the result is no number.
  /// `run` holds the row; its payload indexes are read where they exist.
  result<float> value(const row_fields& row, std::span<const std::optional<float>> scores, const row_run* run = nullptr) const;
  /// The keys that it reads and the conditions that it tests, from left to right.
  void each_input(const std::function<void(const payload_path&, index_use)>& key, const std::function<void(const filter&)>& condition) const;

 private:
  std::shared_ptr<const expression> root_;
};

}  // namespace waggle::ops
