#pragma once
// A property that is a long list of floats. Its numbers are packed, and leave memory once the graph's store has them.
// They never change. Any thread.
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

class embedding {
 public:
  static constexpr std::size_t size_min = 64;

  struct layout {
    /// Random. It tells this embedding from the others that its entity has or had.
    std::uint64_t stamp = 0;
    std::uint32_t size = 0;
    /// Its numbers are floats of 32 bits, and not of 64.
    bool is_single = false;

    std::size_t bytes() const { return size * (is_single ? sizeof(float) : sizeof(double)); }
  };
  /// Gives the packed numbers, or throws. It may wait for a disk.
  using source = std::function<std::string()>;

  embedding(const layout& given, std::string packed)
      : shape(given), packed_(std::make_shared<std::string>(std::move(packed))) {}
  embedding(const layout& given, source from) : shape(given), source_(std::move(from)) {}

  /// In the byte order of the machine.
  std::shared_ptr<const std::string> packed() const;
  /// Frees the numbers, unless they are held.
  void leave_to(source from) const;
  /// Keeps the numbers in memory from now on, for the versions of the graph that outlive their stored copy.
  void hold() const;

  const layout shape;

 private:
  mutable std::mutex lock_;
  mutable std::shared_ptr<const std::string> packed_;
  /// It is set once, and before `packed_` is null.
  mutable source source_;
  mutable bool is_held_ = false;
};

/// Whether it is a list of at least `size_min` finite floats.
bool can_be_embedding(const value& v);
/// Of such a list, without loss.
value as_embedding(const value& list);
/// A stored property as a statement sees it.
value readable(const value& stored);
/// False unless the stored property is a list of numbers.
bool read_numbers(const value& stored, std::vector<double>& out);

}  // namespace waggle::graph_query
