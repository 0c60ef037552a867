#include "config/qdrant_defaults.hpp"

#include <string>

#include "config/values.hpp"

namespace waggle {

std::map<std::string_view, config_value> qdrant_defaults(const config& merged) {
  std::map<std::string_view, config_value> values;
  if (merged.text("qdrant.api_key").empty()) return values;
  const auto set = [&](std::string_view path, std::string_view text) {
    if (merged.origin(path).layer != config_layer::standard) return;
    const auto& key = *find_config_key(path);
    if (auto value = read_value(key, from_flat_text(key, text))) values[key.path] = std::move(*value);
  };
  auto address = merged.text("server.host");
  if (address == "localhost") address = "127.0.0.1";
  if (address.find(':') != std::string::npos) address = "[" + address + "]";
  set("auth.enabled", "true");
  set("qdrant.listen", address + ":6333");
  set("qdrant.grpc_listen", address + ":6334");
  // Qdrant bounds only the request, at 32 MiB.
  set("limits.max_batch", "1000000");
  set("limits.max_payload_kb", "32768");
  return values;
}

}  // namespace waggle
