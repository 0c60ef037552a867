#include "storage/apply/fork_writer.hpp"

#include <utility>

#include "storage/apply/parents.hpp"

namespace waggle {

result<void> fork_writer::index(const point_record& one) {
  const auto& id = one.data.id.str();
  overlay_.put(kv_family::points, keys_.change(fork_, shard_, one.seq), '+' + id);
  if (one.data.expires_ms != 0)
    overlay_.put(kv_family::points, keys_.expiry(fork_, shard_, one.data.expires_ms, one.seq), id);
  const auto parent = parent_of(one.data.payload);
  if (!parent) return {};
  const auto counted = count_child(overlay_, keys_, fork_, *parent, +1);
  return counted ? result<void>() : counted.error();
}

void fork_writer::put(const std::string& id, std::string record) {
  // A shard reads only its own files.
  if (const auto lost = value_reference::decode(record)) record = lost->detached();
  overlay_.put(kv_family::points, keys_.point(fork_, shard_, id), std::move(record));
}

result<void> fork_writer::keep(const stored_point& old) {
  const auto copied = overlay_.get(kv_family::points, keys_.change(fork_, shard_, old.seq));
  if (!copied) return copied.error();
  if (*copied) return {};
  put(old.data.id.str(), encode_stored_point(old.seq, old.data, old.missing));
  return index(old);
}

}  // namespace waggle
