#pragma once
// What a walk or a scan measures rows by: their floats, or codes of them that take less memory and only say which rows are near. Whoever returns rows
// computes their distances from the floats.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "storage/index/top_k.hpp"

namespace waggle {

class prepared_query;
class sketch_query;

/// From one query to the rows of one block. One search owns one.
class row_distances {
 public:
  virtual ~row_distances() = default;
  /// out[i] = a number that grows with the distance to rows[i], i < count; of use only beside others of this query. Never NaN.
  virtual void distances_to(const std::uint32_t* rows, std::size_t count, float* out) const = 0;
  /// Asks memory for what `distances_to` will read.
  virtual void prefetch(const std::uint32_t* rows, std::size_t count) const = 0;
  /// Both: the distances to `rows`, and memory is asked for the rows that come `next`. A processor waits for few lines at a time, and stands still when
  /// it is asked for more; so it pays to ask bit by bit, between the computing.
  virtual void distances_before(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next, float* out) const {
    prefetch(next.data(), next.size());
    distances_to(rows, count, out);
  }
  /// The number of a row at the query's own place, from which the others grow as squared distances do. None where that is not so, or too roughly.
  virtual std::optional<float> origin() const { return std::nullopt; }
  /// The exact distance that a row with this number has at least, nearly always. None where that is not known.
  virtual std::optional<float> least(const neighbor&) const { return std::nullopt; }
  /// Tells a scan which rows need no number. Null where the codes have no sketch.
  virtual std::unique_ptr<sketch_query> sketched() const;

 protected:
  /// Rows of `bytes` each, without gaps. Of long ones the beginning: kernels ask for the rest.
  static void prefetch_rows(const void* base, std::size_t bytes, const std::uint32_t* rows, std::size_t count) {
    constexpr std::size_t line = 64;
    const std::size_t last = std::min(bytes, 2 * line) - 1;
    for (std::size_t i = 0; i < count; ++i) {
      const char* row = static_cast<const char*>(base) + rows[i] * bytes;
      __builtin_prefetch(row);
      __builtin_prefetch(row + last);
    }
  }
};

/// Codes of a block's rows. Immutable once made; any thread.
class row_codes {
 public:
  virtual ~row_codes() = default;
  /// Valid while the codes live.
  virtual std::unique_ptr<row_distances> distances_from(const prepared_query& query) const = 0;
  /// Of a row, from which its distance is computed.
  virtual std::size_t row_bytes() const = 0;
  /// Of a row in their sketch; 0: they have none.
  virtual std::size_t sketch_row_bytes() const { return 0; }
  /// Of memory that they own.
  virtual std::size_t bytes() const = 0;
  /// They find the nearest rows among so many times more than floats do.
  virtual std::size_t reach() const { return 1; }
};

}  // namespace waggle
