#pragma once
// The XOR of a file's stripes, as in RAID 4. It restores any one damaged range that is no longer than a stripe.
// Inside of storage/kv only. Blocking; any thread.
#include <rocksdb/env.h>

#include <cstdint>
#include <span>
#include <string>

#include "base/error.hpp"
#include "base/function_ref.hpp"

namespace waggle {

inline constexpr std::size_t parity_stripe_bytes = 256U << 10;

/// How many bytes it has read into `to`: fewer at the end of the file.
result<std::size_t> read_at(const rocksdb::RandomAccessFile& file, std::uint64_t offset, std::span<char> to);

/// `pace` gets the size of each read beforehand; false ends it with SHUTTING_DOWN.
result<std::string> compute_parity(const rocksdb::RandomAccessFile& file, function_ref<bool(std::uint64_t)> pace);

/// Computes the bytes at `offset` without reading them. They are wrong if another stripe is damaged in the same place.
bool recover_by_parity(const rocksdb::RandomAccessFile& file, const rocksdb::RandomAccessFile& parity,
                       std::uint64_t offset, std::span<char> to);

}  // namespace waggle
