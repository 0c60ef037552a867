#pragma once
// Keeps a truncated file or a read error under a memory mapping from ending the process with SIGBUS. The page reads as
// zeros instead, and the mapping is marked as damaged for good. Whoever has read it asks afterwards, and discards the
// result (ADR 0091). Process-wide; any thread.
#include <cstdint>
#include <string>
#include <string_view>

namespace waggle {

class mapping_guard {
 public:
  /// `bytes` are a whole read-only mapping that outlives the guard. `fd`: the file that it shows, or -1 for a copy.
  mapping_guard(std::string_view bytes, int fd);
  ~mapping_guard();
  mapping_guard(const mapping_guard&) = delete;
  mapping_guard& operator=(const mapping_guard&) = delete;

  bool damaged() const;
  /// For damage that raises no signal.
  void mark_damaged() const;
  /// Whether the mapped file is the one that has this path now.
  bool shows(const std::string& path) const;
  /// Later damage counts for `tag` in `damaged_since`.
  void set_tag(std::uint64_t tag) const;

  /// Marks all mappings of the file, under whichever of its names they were made.
  static void mark_file_damaged(const std::string& path);
  static void mark_address_damaged(const void* address);

  /// Whether a damaged mapping exists. One load.
  static bool any_damaged();
  /// Grows after a mapping is marked, and before any of its pages turns to zeros.
  static std::uint64_t epoch();
  static bool damaged_since(std::uint64_t epoch, std::uint64_t tag);

  struct slot;

 private:
  slot* slot_;
};

}  // namespace waggle
