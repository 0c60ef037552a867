#pragma once
// Process-wide counts of the work that indexes are meant to save. Any thread.
#include <cstdint>

namespace waggle {

/// A request parsed stored payloads, to evaluate them or to build a missing index.
void count_payloads_parsed(std::uint64_t payloads);
/// A request visited rows one by one, other than to compare dense vectors.
void count_rows_read(std::uint64_t rows);

std::uint64_t payloads_parsed();
std::uint64_t rows_read();

}  // namespace waggle
