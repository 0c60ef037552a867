#include "storage/kv/file_parity.hpp"

#include <algorithm>
#include <cstring>

#include "base/time_slice.hpp"
#include "storage/kv/rocks_database.hpp"

namespace waggle {
namespace {
void xor_into(char* __restrict sum, const char* __restrict bytes, std::size_t size) {
  constexpr std::size_t block = 16;  // a fixed count is vectorised at -O2
  for (; size >= block; size -= block, sum += block, bytes += block)
    for (std::size_t i = 0; i < block; ++i) sum[i] ^= bytes[i];
  for (std::size_t i = 0; i < size; ++i) sum[i] ^= bytes[i];
}
}  // namespace

result<std::size_t> read_at(const rocksdb::RandomAccessFile& file, std::uint64_t offset, std::span<char> to) {
  rocksdb::Slice read;
  if (const auto s = file.Read(offset, to.size(), &read, to.data()); !s.ok()) return to_failure(s, "read");
  if (read.data() != to.data()) std::memcpy(to.data(), read.data(), read.size());
  return read.size();
}

result<std::string> compute_parity(const rocksdb::RandomAccessFile& file, function_ref<bool(std::uint64_t)> pace) {
  std::string parity(parity_stripe_bytes, '\0'), stripe = parity;
  for (std::uint64_t at = 0; pace(stripe.size()); at += stripe.size()) {
    end_slice_if_over();
    const auto size = read_at(file, at, stripe);
    if (!size) return size.error();
    xor_into(parity.data(), stripe.data(), *size);
    if (*size < stripe.size()) return parity;
  }
  return failure(ec::shutting_down);
}

bool recover_by_parity(const rocksdb::RandomAccessFile& file, const rocksdb::RandomAccessFile& parity,
                       std::uint64_t offset, std::span<char> to) {
  // A file that was cut short by more than a stripe would be read all over for each of its lost vectors.
  if (char byte = 0; offset >= parity_stripe_bytes)
    if (const auto size = read_at(file, offset - parity_stripe_bytes, {&byte, 1}); size && *size == 0) return false;
  while (!to.empty()) {
    const auto column = offset % parity_stripe_bytes;
    const auto part = to.first(std::min<std::size_t>(to.size(), parity_stripe_bytes - column));
    if (const auto size = read_at(parity, column, part); !size || *size != part.size()) return false;
    std::string other(part.size(), '\0');
    for (auto at = column;; at += parity_stripe_bytes) {
      if (at == offset) continue;
      const auto size = read_at(file, at, other);
      if (!size) return false;
      xor_into(part.data(), other.data(), *size);
      if (*size < part.size()) break;
    }
    offset += part.size();
    to = to.subspan(part.size());
  }
  return true;
}

}  // namespace waggle
