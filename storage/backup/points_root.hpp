#pragma once
// The Merkle root that a native backup has for a collection's points. Every copy is verified by it. Pure; one thread.
#include <cstdint>
#include <string>

#include "storage/backup/native_codec.hpp"
#include "storage/backup/native_merkle.hpp"

namespace waggle {

class points_root {
 public:
  /// By id.
  void add(const point& p) {
    entry_.clear();
    native::append_point(entry_, p);
    root_.add(merkle_root::of_leaf(byte_reader(entry_).text()));
  }
  std::uint64_t points() const { return root_.leaves(); }
  /// Begins anew.
  std::string take_hex() { return to_hex(root_.take()); }

 private:
  merkle_root root_;
  std::string entry_;
};

}  // namespace waggle
