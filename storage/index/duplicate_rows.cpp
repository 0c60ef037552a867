#include "storage/index/duplicate_rows.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_map>

#include "base/time_slice.hpp"

namespace waggle {
namespace {

constexpr std::uint32_t steps_per_slice_check = 64;

std::string_view row_bytes(const vector_block& block, std::uint32_t row) {
  return {reinterpret_cast<const char*>(block.row(row)), block.dimension * sizeof(float)};
}

/// Groups the rows whose hash is frequent, so that ordinary data needs no map of all rows. The empty key has the zero
/// vectors of a cosine block.
std::unordered_map<std::string_view, std::vector<std::uint32_t>> candidate_groups(const vector_block& block) {
  std::vector<std::uint32_t> buckets(block.count), sizes(block.count / 8 + 1);
  for (std::uint32_t row = 0; row < block.count; ++row) {
    if (row % steps_per_slice_check == 0) end_slice_if_over();
    buckets[row] = static_cast<std::uint32_t>(std::hash<std::string_view>()(row_bytes(block, row)) % sizes.size());
    ++sizes[buckets[row]];
  }
  std::unordered_map<std::string_view, std::vector<std::uint32_t>> groups;
  for (std::uint32_t row = 0; row < block.count; ++row) {
    if (row % steps_per_slice_check == 0) end_slice_if_over();
    if (block.measure == metric::cosine && block.inverse_norms[row] == 0) {
      groups[{}].push_back(row);
    } else if (sizes[buckets[row]] >= duplicate_rows::group_rows_min) {
      groups[row_bytes(block, row)].push_back(row);
    }
  }
  return groups;
}

}  // namespace

duplicate_rows::duplicate_rows(const vector_block& block) {
  for (auto& [bytes, rows] : candidate_groups(block)) {
    if (bytes.empty() || rows.size() >= group_rows_min) groups_.push_back(std::move(rows));
  }
  if (groups_.empty()) return;
  std::ranges::sort(groups_, [](const auto& a, const auto& b) {
    return a.size() != b.size() ? a.size() > b.size() : a.front() < b.front();
  });
  groups_.resize(std::min(groups_.size(), groups_max));
  *this = duplicate_rows(block.count, std::move(groups_));
}

duplicate_rows::duplicate_rows(std::size_t count, std::vector<std::vector<std::uint32_t>> groups)
    : groups_(std::move(groups)), members_(groups_.empty() ? 0 : count) {
  for (const auto& group : groups_) {
    rows_ += group.size();
    for (const auto row : group) members_[row] = true;
  }
}

void duplicate_rows::sort_groups(const std::function<bool(std::uint32_t, std::uint32_t)>& before) {
  std::uint32_t steps = 0;
  for (auto& group : groups_) {
    std::ranges::sort(group, [&](std::uint32_t a, std::uint32_t b) {
      if (++steps % steps_per_slice_check == 0) end_slice_if_over();
      return before(a, b);
    });
  }
}

}  // namespace waggle
