#include "actors/cypher/graph_migration.hpp"

#include "actors/cypher/graph_session.hpp"
#include "actors/protocol/open_graphs.hpp"

namespace waggle {

void graph_migration::start() {
  tasks_.every(std::chrono::seconds(2), [this] { return convert_loaded_graphs(); });
}

boost::asio::awaitable<void> graph_migration::convert_loaded_graphs() {
  const auto graphs = node_.graphs->list();
  for (const auto& graph : graphs)
    while (!tasks_.cancelled() && graph->has_lists_to_convert() && book_.groups().leads(graph->owner()))
      if (const bool converted = co_await convert_some(graph->who()); !converted) break;
}

boost::asio::awaitable<bool> graph_migration::convert_some(tenant_context who) {
  constexpr std::int64_t step_us_max = 30'000'000;
  call_context scope(who, node_.time.steady_us() + step_us_max);
  ops::context call{scope, db_, config_, nullptr, *this};
  auto session = co_await ops::graph_session::open(call);
  if (!session) co_return false;
  co_return co_await session->rewrite_step(
      [](const graph_version& version) { return version.unconverted.has_value(); });
}

}  // namespace waggle
