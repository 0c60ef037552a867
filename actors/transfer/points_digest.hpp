#pragma once
// SHA-256 over the bytes of a collection's points, without their versions (docs/internals/formats/tenant-copies.md).
// One thread at a time.
#include <cstdint>
#include <string>

#include "base/codec.hpp"
#include "base/crypto.hpp"
#include "storage/types.hpp"

namespace waggle {

class points_digest {
 public:
  void add(const point& p) {
    bytes_.clear();
    byte_writer w(bytes_);
    const auto numbers = [&w](const auto& all) {
      w.text({reinterpret_cast<const char*>(all.data()), all.size() * sizeof(*all.data())});
    };
    w.text(p.id.str());
    w.fixed(static_cast<std::uint8_t>(p.id.integer()));
    w.fixed(p.expires_ms);
    w.text(p.payload);
    numbers(p.vector);
    numbers(p.sparse.indices);
    numbers(p.sparse.values);
    w.varint(p.named.size());
    for (const auto& one : p.named) {
      w.text(one.name);
      numbers(one.indices);
      numbers(one.values);
    }
    hash_.add(bytes_);
    ++points_;
  }
  std::uint64_t points() const { return points_; }
  std::string take_hex() { return hash_.take_hex(); }

 private:
  sha256_stream hash_;
  std::string bytes_;
  std::uint64_t points_ = 0;
};

}  // namespace waggle
