#include "actors/data/write_size.hpp"

#include "base/limits.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

struct write_measure {
  holding all;
  std::uint64_t stored = 0;  ///< of `all.points`

  void add_given(const std::vector<point>& points) {
    for (const auto& p : points) all = all + holding{1, logical_bytes(p)};
  }
  void add_stored(std::uint64_t count) {
    all.points += count;
    stored += count;
  }

  void operator()(const document_op& op) {
    add_given(op.chunks);
    add_stored(op.deleted.size());
  }
  void operator()(const update_point_op& op) {
    add_stored(1);
    all.bytes += (op.payload ? op.payload->size() : 0) + (op.replacement ? logical_bytes(*op.replacement) : 0);
  }
  template <class Op>
  void operator()(const Op& op) {
    if constexpr (requires { op.points; })
      add_given(op.points);
    else if constexpr (requires { op.ids; })
      add_stored(op.ids.size());
    else if constexpr (requires { op.id; })
      add_stored(1);
  }
};

}  // namespace

bool exceeds_one_entry(const write_command& command, function_ref<std::uint64_t()> point_bytes, bool has_neighbours) {
  constexpr holding shared_max{512, std::uint64_t{1} << 20};
  constexpr std::uint64_t unshared_bytes_max = std::uint64_t{16} << 20;
  write_measure measure;
  for (const auto& op : command.ops) std::visit(measure, op);
  measure.add_stored(command.replaced_chunks);
  // What no entry could hold is refused as one: staging does not raise the limit of a write.
  if (measure.all.points < 2 || measure.all.bytes > limits::log_entry_bytes_max) return false;
  if (measure.stored > 0) measure.all.bytes += measure.stored * point_bytes();
  return has_neighbours ? measure.all.beyond(shared_max) != holding{} : measure.all.bytes > unshared_bytes_max;
}

}  // namespace waggle
