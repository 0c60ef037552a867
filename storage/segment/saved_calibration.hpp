#pragma once
// Keeps what the probes of a graph have found in an extended attribute of its file, so that the next load need
// not repeat them (docs/internals/formats/segment.md). It is a cache: every failure is silent. Blocking; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/index/checked_graph.hpp"

namespace waggle {

struct saved_calibration {
  /// Names the container's content and the codes that the probes searched by.
  struct subject {
    std::uint64_t container_offset = 0;
    std::uint32_t header_crc = 0;
    std::uint64_t code_bytes = 0;
  };

  bool has_duplicates = false;
  checked_graph::calibration found;

  std::string encode(const subject& of) const;
  /// None if it is damaged, of another version or about something else.
  static std::optional<saved_calibration> decode(std::string_view bytes, const subject& of);

  void save(const std::string& path, const subject& of) const;
  static std::optional<saved_calibration> load(const std::string& path, const subject& of);
};

}  // namespace waggle
