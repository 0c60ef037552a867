#include "storage/log/entry_prefix.hpp"

#include "storage/log/entry_version.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

std::uint8_t encode_entry_prefix(byte_writer& out, const log_entry& entry, std::uint8_t version) {
  const auto inner = entry.retention.by_time() ? entry_version_with_retention : version;
  if (!entry.embedded.empty()) {
    out.varint(entry.embedded.size());
    for (const auto bytes : entry.embedded) out.varint(bytes);
    out.fixed(inner);
  }
  if (entry.retention.by_time()) {
    out.fixed(entry.retention.seconds);
    out.varint(entry.retention.bytes_max);
    out.fixed(version);
  }
  return entry.embedded.empty() ? inner : entry_version_with_embeddings;
}

std::optional<std::uint8_t> decode_entry_prefix(byte_reader& in, log_entry& entry, std::uint8_t version) {
  if (version < entry_version_with_retention) return version;
  if (version == entry_version_with_embeddings) {
    const auto count = in.varint();
    if (count == 0 || count > in.left()) return std::nullopt;
    entry.embedded.resize(count);
    for (auto& bytes : entry.embedded) bytes = in.varint();
    version = in.fixed<std::uint8_t>();
  }
  if (version == entry_version_with_retention) {
    entry.retention = {in.fixed<std::uint32_t>(), in.varint()};
    if (!entry.retention.by_time()) return std::nullopt;
    version = in.fixed<std::uint8_t>();
  }
  if (version == entry_version_with_work) return version;
  if (version < entry_version_plain || version > entry_version_with_graph) return std::nullopt;
  return version;
}

}  // namespace waggle
