#pragma once
// The property graphs that loaded tenants have opened. An entry ends with its graph. Owned by the node; any thread.
#include <memory>
#include <mutex>
#include <vector>

namespace waggle {

class tenant_graph;

class open_graphs {
 public:
  void add(const std::shared_ptr<tenant_graph>& graph) {
    const std::lock_guard hold(lock_);
    entries_.emplace_back(graph);
  }

  std::vector<std::shared_ptr<tenant_graph>> list() {
    std::vector<std::shared_ptr<tenant_graph>> alive;
    const std::lock_guard hold(lock_);
    std::erase_if(entries_, [](const auto& one) { return one.expired(); });
    for (const auto& one : entries_)
      if (auto graph = one.lock()) alive.push_back(std::move(graph));
    return alive;
  }

 private:
  std::mutex lock_;
  std::vector<std::weak_ptr<tenant_graph>> entries_;
};

}  // namespace waggle
