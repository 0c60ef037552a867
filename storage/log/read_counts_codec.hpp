#pragma once
// The counters in a line of a `count_reads_op` (docs/internals/formats/log-entry.md). Private to storage/log.
#include "base/codec.hpp"
#include "storage/log/entry_version.hpp"
#include "storage/log/read_counts.hpp"

namespace waggle {

inline void put_read_counts(byte_writer& w, const count_reads_op::line& line) {
  for (const auto n : {line.searches, line.requests, line.cpu_us, line.bytes_in, line.bytes_out}) w.varint(n);
  for (const auto& counter : model_counters) w.varint(line.models.*counter.value);
  w.varint(line.total_cpu_us);
}

inline void get_read_counts(byte_reader& r, count_reads_op::line& line, std::uint8_t version) {
  for (auto* n : {&line.searches, &line.requests}) *n = r.varint();
  if (version >= 3)
    for (auto* n : {&line.cpu_us, &line.bytes_in, &line.bytes_out}) *n = r.varint();
  if (version >= entry_version_with_models)
    for (const auto& counter : model_counters) line.models.*counter.value = r.varint();
  if (version >= entry_version_with_work) line.total_cpu_us = r.varint();
}

}  // namespace waggle
