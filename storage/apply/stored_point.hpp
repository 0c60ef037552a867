#pragma once
// A point record of which this node may have lost vectors. Apply carries the loss along, so that its outcomes equal
// those of the other replicas (ADR 0090). Pure; any thread.
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "storage/apply/point_record.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {

struct missing_vectors {
  std::uint64_t file = value_reference::no_file;
  std::map<std::string, value_reference::extent> by_name;  ///< "" is the default vector
};

/// `data` has zeros in place of the missing vectors.
struct stored_point : point_record {
  missing_vectors missing;
};

/// `bytes` is a point record, or a reference whose extents are lost.
result<stored_point> decode_stored_point(std::string_view id, std::string_view bytes);
/// A reference if `p` still has one of the missing vectors.
std::string encode_stored_point(seq_no seq, const point& p, const missing_vectors& missing);
/// The size that `bytes` has on a sound replica.
std::size_t whole_size(std::string_view bytes);
/// Whether two versions of a point differ in nothing else. Missing vectors are compared by checksum; none if that is
/// unknown and would decide.
std::optional<bool> have_same_content(const stored_point& a, const stored_point& b);

}  // namespace waggle
