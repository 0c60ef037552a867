#include "net/rest/vectorizer_prefix.hpp"

#include <string>
#include <utility>
#include <vector>

namespace waggle::rest {

void resolve_vectorizer_prefix(const route_table& table, http_request& request) {
  constexpr std::string_view prefix = "vectorizer";
  auto& segments = request.segments;
  if (segments.empty() || segments.front() != prefix) return;
  std::vector<std::string> below(segments.begin() + 1, segments.end());
  // The server has judged the Origin by the whole path, and MCP has a stricter rule.
  if (!below.empty() && (below.front() == "mcp" || below.front() == prefix)) return;
  const auto* own = table.match(request.method, segments).found;
  const auto* native = table.match(request.method, below).found;
  // Both must be the same route: /collections/empty names no collection.
  const bool replaced = own != nullptr && native != nullptr && own->path.substr(prefix.size() + 1) == native->path;
  if (!replaced) segments = std::move(below);
}

bool is_below_vectorizer(const http_request& request) {
  std::string_view path = request.raw_path;
  for (const std::string_view prefix : {"/api", "/v1"})
    if (path.starts_with(prefix)) path.remove_prefix(prefix.size());
  return path.starts_with("/vectorizer/");
}

}  // namespace waggle::rest
