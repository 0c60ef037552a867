#pragma once
// Reads a tenant's graph into memory. The points may come from an uploaded backup, so all of them are checked.
#include <functional>
#include <memory>
#include <vector>

#include "base/error.hpp"
#include "base/memory_budget.hpp"
#include "base/tenant_context.hpp"
#include "storage/graph/version.hpp"

namespace waggle {

class kv_store;
struct point_record;

/// Is told how much memory the graph takes while it grows. Its failure ends the load.
using memory_check = std::function<result<void>(std::size_t bytes)>;
/// Charges a load to the budget, beginning with an estimate, and refuses a graph that the node could not serve.
result<memory_check> charge_load(memory_budget& budget, std::uint64_t entities, std::uint64_t stored_bytes);

graph_version_ptr empty_graph_version();

/// From one snapshot of the store. Blocking; throws `work_stopped` past the thread's `work_limit`.
result<graph_version_ptr> load_graph(const kv_store& kv, const tenant_context& who, const memory_check& fits = nullptr);
/// Likewise, of a staging collection. INVALID_BACKUP unless it is a graph that keeps its constraints.
result<void> check_restored_graph(const kv_store& kv, const tenant_context& who, collection_id staged,
                                  const memory_check& fits = nullptr);

/// Builds a graph from the points of an ordinary collection. VALIDATION_ERROR unless they are those of a graph. One
/// thread at a time.
class graph_copy_loader {
 public:
  explicit graph_copy_loader(memory_check fits);
  ~graph_copy_loader();

  /// The next points by id. Throws `work_stopped` past the thread's `work_limit`.
  result<void> add(const std::vector<point_record>& page);
  result<graph_version_ptr> finish();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace waggle
