#include "storage/backup/native_merkle.hpp"

#include <algorithm>

#include "base/checksum.hpp"

namespace waggle {
namespace {
constexpr char leaf_mark = 0, node_mark = 1;

merkle_root::hash joined(const merkle_root::hash& left, const merkle_root::hash& right) {
  std::array<char, 1 + 2 * sizeof(merkle_root::hash)> both;
  both[0] = node_mark;
  std::ranges::copy(right, std::ranges::copy(left, both.begin() + 1).out);
  return sha256({both.data(), both.size()});
}
}  // namespace

merkle_root::hash merkle_root::of_leaf(std::string_view content) {
  thread_local std::string marked;
  marked.assign(1, leaf_mark).append(content);
  return sha256(marked);
}

void merkle_root::add(const hash& leaf) {
  auto root = leaf;
  for (auto n = leaves_++; n & 1; n >>= 1) {
    root = joined(full_.back(), root);
    full_.pop_back();
  }
  full_.push_back(root);
}

merkle_root::hash merkle_root::take() {
  leaves_ = 0;
  if (full_.empty()) return sha256({});
  auto root = full_.back();
  for (full_.pop_back(); !full_.empty(); full_.pop_back()) root = joined(full_.back(), root);
  return root;
}

}  // namespace waggle
