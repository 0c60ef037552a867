#pragma once
// What the node's metrics count of one shard. Belongs to the shard's actor.
#include <cstdint>
#include <utility>

#include "actors/protocol/index_figures.hpp"
#include "storage/shard/row_run.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle {

class shard_figures {
 public:
  /// `view` is null when the shard is unloaded.
  void show(index_figures& node, const tenant_id& owner, const shard_view* view) {
    index_figures::points now{};
    if (view != nullptr)
      for (const auto& part : view->parts())
        now[static_cast<std::size_t>(part.rows->is_sealed() ? index_kind::sealed_rows : index_kind::mutable_rows)] +=
            static_cast<std::int64_t>(part.live);
    node.replace(points_, now);
    const auto bytes = view != nullptr ? static_cast<std::int64_t>(view->memory().total()) : 0;
    if (const auto by = bytes - std::exchange(bytes_, bytes); by != 0) node.resized(owner, by);
  }

 private:
  index_figures::points points_{};
  std::int64_t bytes_ = 0;
};

}  // namespace waggle
