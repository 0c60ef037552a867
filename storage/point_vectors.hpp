#pragma once
// Which vectors a point has, and its named ones, wherever they lie. Views; any thread.
#include <optional>
#include <span>

#include "storage/types.hpp"

namespace waggle {

/// A vector that somebody else owns.
struct vector_view {
  std::string_view name;
  vector_layout layout;
  std::span<const float> values;
  std::span<const std::uint32_t> indices;
  const float* inverse_norm = nullptr;  ///< of a dense vector under cosine, where it is known

  static vector_view of(const named_vector& v) { return {v.name, v.layout, v.values, v.indices}; }
  named_vector copy() const {
    return {std::string(name), layout, {values.begin(), values.end()}, {indices.begin(), indices.end()}};
  }
  std::size_t bytes() const { return name.size() + values.size_bytes() + indices.size_bytes(); }
};

/// Rows whose named vectors lie apart from them, by vector space.
class named_vector_source {
 public:
  virtual std::optional<vector_view> find_named(seq_no row, std::string_view name) const = 0;
  /// In any order.
  virtual std::vector<vector_view> all_named(seq_no row) const = 0;

 protected:
  ~named_vector_source() = default;
};

class point_vectors {
 public:
  /// Only the default vector.
  point_vectors() = default;
  point_vectors(bool has_default, std::span<const named_vector> named) : owned_(named), has_default_(has_default) {}
  point_vectors(bool has_default, const named_vector_source* source, seq_no row)
      : source_(source), row_(row), has_default_(has_default) {}
  explicit point_vectors(const point& p) : point_vectors(!p.vector.empty(), p.named) {}

  /// Also of a row that came from another node without its numbers.
  bool has_default() const { return has_default_; }

  std::optional<vector_view> find(std::string_view name) const {
    if (source_ != nullptr) return source_->find_named(row_, name);
    for (const auto& one : owned_)
      if (one.name == name) return vector_view::of(one);
    return std::nullopt;
  }
  /// None also if the point's vector is left over from a deleted space of the same name.
  std::optional<vector_view> find(const vector_space& space) const {
    const auto found = find(space.name);
    return found && found->layout == space.layout ? found : std::nullopt;
  }

  /// Sorted by name.
  std::vector<vector_view> named() const {
    std::vector<vector_view> all;
    if (source_ != nullptr) {
      all = source_->all_named(row_);
      std::sort(all.begin(), all.end(), [](const vector_view& a, const vector_view& b) { return a.name < b.name; });
    }
    for (const auto& one : owned_) all.push_back(vector_view::of(one));
    return all;
  }
  std::vector<named_vector> copy_named() const {
    std::vector<named_vector> all;
    for (const auto& one : named()) all.push_back(one.copy());
    return all;
  }
  /// In memory.
  std::size_t named_bytes() const {
    std::size_t bytes = 0;
    if (source_ == nullptr && owned_.empty()) return bytes;
    for (const auto& one : named()) bytes += one.bytes();
    return bytes;
  }

 private:
  std::span<const named_vector> owned_;
  const named_vector_source* source_ = nullptr;
  seq_no row_;
  bool has_default_ = true;
};

}  // namespace waggle
