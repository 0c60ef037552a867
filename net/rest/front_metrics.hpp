#pragma once
// What MCP, GraphQL and Qdrant's routes count in their own words (contract metrics.md §2, §3). All labels are the node's, never a client's. Any thread.
#include <string_view>

#include "actors/metering/work_metrics.hpp"
#include "metrics/metrics.hpp"

namespace waggle::rest {

class front_metrics {
 public:
  explicit front_metrics(metric_registry& registry)
      : tool_calls_(registry.family(metric_kind::counter, "waggle_mcp_tool_calls_total", "Calls of MCP tools", {"tool", "outcome"})),
        tool_seconds_(registry.family(metric_kind::histogram, "waggle_mcp_tool_duration_seconds", "Latency of admitted MCP tool calls", {"tool"}, latency_bounds())),
        operations_(registry.family(metric_kind::counter, "waggle_graphql_operations_total", "Executed GraphQL operations", {"type", "outcome"})),
        rejected_(registry.family(metric_kind::counter, "waggle_graphql_rejected_total", "GraphQL requests rejected before execution", {"reason"})),
        aliases_(registry.family(metric_kind::counter, "vectorizer_alias_operations_total", "Actions on aliases", {"operation", "status"})) {}

  void tool_refused(std::string_view tool) { tool_calls_.counter({tool, "denied"}).add(); }
  void tool_called(std::string_view tool, bool ok, double seconds) {
    tool_calls_.counter({tool, status(ok)}).add();
    tool_seconds_.histogram({tool}).observe(seconds);
  }
  /// `type`: query or mutation.
  void graphql_done(std::string_view type, bool ok) { operations_.counter({type, status(ok)}).add(); }
  void graphql_rejected(std::string_view reason) { rejected_.counter({reason}).add(); }
  void alias_action(std::string_view operation, bool ok) { aliases_.counter({operation, status(ok)}).add(); }

 private:
  static std::string_view status(bool ok) { return ok ? "ok" : "error"; }
  metric_family &tool_calls_, &tool_seconds_, &operations_, &rejected_, &aliases_;
};

}  // namespace waggle::rest
