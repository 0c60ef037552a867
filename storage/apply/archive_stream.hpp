#pragma once
// The unit of the archive (ADR 0144): which keys of the store belong to a stream, and the form in which their changes
// travel. Bytes: docs/internals/formats/archive.md. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/function_ref.hpp"
#include "base/ids.hpp"
#include "storage/kv/kv_batch.hpp"

namespace waggle {

/// All keys of one tenant or annex, or the node records that a new cluster needs.
struct archive_stream {
  tenant_id owner;
  bool is_control = false;
  auto operator<=>(const archive_stream&) const = default;
};
inline constexpr archive_stream control_stream{{}, true};

/// Node records of this space decide who may do what. A request that changes them waits for the archive.
bool is_decision_space(std::string_view space);
bool is_archived_space(std::string_view space);

/// None: the key describes this node, this cluster or the archive itself.
std::optional<archive_stream> stream_of_key(kv_family family, std::string_view key);

struct stream_range {
  kv_family family;
  std::string begin, end;
};
/// In order. They cover the stream's keys, and none of another stream.
std::vector<stream_range> ranges_of(const archive_stream& stream);

/// Writes to one owner's keys. They do not name the owner, so no list can reach another's keys.
class change_list {
 public:
  /// `second` is the value, or the end of the range.
  void add(kv_batch::op what, kv_family family, std::string_view key, std::string_view second = {});
  const std::string& bytes() const { return bytes_; }
  std::string take() { return std::move(bytes_); }

  using visitor = function_ref<void(kv_batch::op what, kv_family family, std::string key, std::string second)>;
  /// CORRUPT_DATA, possibly after some changes were visited.
  static result<void> read(std::string_view bytes, const tenant_id& owner, visitor visit);

 private:
  std::string bytes_;
};

}  // namespace waggle
