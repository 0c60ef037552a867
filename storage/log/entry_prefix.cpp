#include "storage/log/entry_prefix.hpp"

#include "storage/format_gate.hpp"
#include "storage/log/entry_version.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

void put_embedded(byte_writer& out, const log_entry& entry) {
  out.varint(entry.embedded.size());
  for (const auto bytes : entry.embedded) out.varint(bytes);
}

void get_embedded(byte_reader& in, log_entry& entry) {
  for (auto left = in.varint(); left > 0 && in.ok(); --left) entry.embedded.push_back(in.varint());
}

void put_retention(byte_writer& out, const log_entry& entry) {
  out.fixed(entry.retention.seconds);
  out.varint(entry.retention.bytes_max);
}

request_retention get_retention(byte_reader& in) { return {in.fixed<std::uint32_t>(), in.varint()}; }

/// Version 10 behind the prefixes that it needs. This goes with storage/apply/release_0_3.hpp.
std::uint8_t put_prefix_for_release_0_3(byte_writer& out, const log_entry& entry) {
  const auto inner = entry.retention.by_time() ? entry_version_with_retention : entry_version_with_work;
  if (!entry.embedded.empty()) {
    put_embedded(out, entry);
    out.fixed(inner);
  }
  if (entry.retention.by_time()) {
    put_retention(out, entry);
    out.fixed(entry_version_with_work);
  }
  return entry.embedded.empty() ? inner : entry_version_with_embeddings;
}

}  // namespace

std::uint8_t encode_entry_prefix(byte_writer& out, const log_entry& entry) {
  if (!format_gate::allows(format_gate::release_0_4)) return put_prefix_for_release_0_3(out, entry);
  put_embedded(out, entry);
  put_retention(out, entry);
  return entry_version;
}

std::optional<std::uint8_t> decode_entry_prefix(byte_reader& in, log_entry& entry, std::uint8_t version) {
  if (version < entry_version_with_retention) return version;
  if (version >= entry_version_unprefixed) {
    get_embedded(in, entry);
    entry.retention = get_retention(in);
    entry.in_current_format = true;
    return version;
  }
  if (version == entry_version_with_embeddings) {
    get_embedded(in, entry);
    if (entry.embedded.empty()) return std::nullopt;
    version = in.fixed<std::uint8_t>();
  }
  if (version == entry_version_with_retention) {
    entry.retention = get_retention(in);
    if (!entry.retention.by_time()) return std::nullopt;
    version = in.fixed<std::uint8_t>();
  }
  if (version == entry_version_with_work) return version;
  if (version < entry_version_plain || version > entry_version_with_graph) return std::nullopt;
  return version;
}

}  // namespace waggle
