#pragma once
// How release 0.3.0 begins a record: with the oldest version that holds it. Replicas compare bytes, so an entry that
// such a replica may apply leaves the same ones here (ADR 0128). This file goes when the version floor passes 0.3.0,
// and `in_current_format` with it. Private to storage/apply.
#include <cstdint>

#include "storage/apply/bucket_object_codec.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/apply/tenant_record.hpp"

namespace waggle::release_0_3 {

/// Writes the record's prefix, if it has one, and returns the version of its fields.
inline std::uint8_t begin_record(byte_writer& out, const collection_record& record) {
  if (record.tier_changes != 0) {
    out.fixed(std::uint8_t{6});
    out.varint(record.tier_changes);
  }
  if (record.task) return 5;
  if (record.spread) return 4;
  return record.aliases.empty() && record.notes.empty() && record.ttl_seconds == 0 ? 2 : 3;
}

inline std::uint8_t begin_record(byte_writer& out, const tenant_record& record) {
  if (!record.objects.empty()) {
    out.fixed(std::uint8_t{10});
    write_objects(out, record.objects);
  }
  if (record.now.total.total_cpu_us > 0) return 9;
  if (record.graph_stamp != 0 || record.limits.graph != graph_limits{} || record.now.graph.bytes > 0 ||
      record.reported.graph.bytes > 0 || (record.reporting && record.reporting->graph.bytes > 0))
    return 8;
  if (record.now.total.models.any()) return 7;
  if (record.annexes != 0) return 6;
  if (record.backup_bytes > 0) return 5;
  return record.expires ? 4 : 3;
}

}  // namespace waggle::release_0_3
