#include "config/plan_settings.hpp"

#include <string_view>

#include "config/config.hpp"

namespace waggle {

plan_table plans_of(const config& loaded) {
  plan_table plans;
  for (const auto& name : loaded.names_in("plans")) {
    const auto limit = [&](std::string_view key) -> plan_settings::limit {
      const auto& value = loaded.get(("plans." + name + ".").append(key));
      if (!value.set) return std::nullopt;
      return value.unlimited ? plan_settings::unlimited : static_cast<std::uint64_t>(value.integer);
    };
    plans[name] = {.collections = limit("collection_count"),
                   .points = limit("vector_count"),
                   .bytes = limit("storage_bytes"),
                   .nodes = limit("node_count"),
                   .relationships = limit("relationship_count"),
                   .graph_bytes = limit("graph_storage_bytes"),
                   .per_month = limit("requests_per_month"),
                   .per_minute = limit("requests_per_minute"),
                   .per_hour = limit("requests_per_hour"),
                   .per_day = limit("requests_per_day")};
  }
  return plans;
}

}  // namespace waggle
