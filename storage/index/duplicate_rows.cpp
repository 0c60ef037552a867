#include "storage/index/duplicate_rows.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_map>

#include "base/time_slice.hpp"
#include "storage/index/readable_row.hpp"

namespace waggle {
namespace {

constexpr std::uint32_t steps_per_slice_check = 64;

std::string_view row_bytes(const vector_block& block, std::uint32_t row) {
  return {reinterpret_cast<const char*>(readable_row(block, row)), block.dimension * sizeof(float)};
}

/// Only rows whose hash is frequent are compared, so that ordinary data needs no map of all rows. The zero vectors of a
/// cosine block are a group, however few they are.
std::vector<std::vector<std::uint32_t>> find_groups(const vector_block& block) {
  std::vector<std::size_t> hashes(block.count);
  std::vector<std::uint32_t> sizes(block.count / 8 + 1);
  for (std::uint32_t row = 0; row < block.count; ++row) {
    if (row % steps_per_slice_check == 0) end_slice_if_over();
    hashes[row] = std::hash<std::string_view>()(row_bytes(block, row));
    ++sizes[hashes[row] % sizes.size()];
  }
  const auto hash = [&hashes](std::uint32_t row) { return hashes[row]; };
  const auto equal = [&](std::uint32_t a, std::uint32_t b) {
    return hashes[a] == hashes[b] && row_bytes(block, a) == row_bytes(block, b);
  };
  std::unordered_map<std::uint32_t, std::vector<std::uint32_t>, decltype(hash), decltype(equal)> by_first(0, hash,
                                                                                                          equal);
  std::vector<std::uint32_t> zeros;
  for (std::uint32_t row = 0; row < block.count; ++row) {
    if (row % steps_per_slice_check == 0) end_slice_if_over();
    if (block.measure == metric::cosine && block.inverse_norms[row] == 0) {
      zeros.push_back(row);
    } else if (sizes[hashes[row] % sizes.size()] >= duplicate_rows::group_rows_min) {
      by_first[row].push_back(row);
    }
  }
  std::vector<std::vector<std::uint32_t>> groups;
  if (!zeros.empty()) groups.push_back(std::move(zeros));
  for (auto& [first, rows] : by_first)
    if (rows.size() >= duplicate_rows::group_rows_min) groups.push_back(std::move(rows));
  return groups;
}

}  // namespace

duplicate_rows::duplicate_rows(const vector_block& block) : groups_(find_groups(block)) {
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
  if (groups_.empty() || count - rows_ > few_others_max) return;
  few_others_.emplace();
  for (std::uint32_t row = 0; row < count; ++row) {
    if (!members_[row]) few_others_->push_back(row);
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
