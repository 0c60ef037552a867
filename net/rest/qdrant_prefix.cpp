#include "net/rest/qdrant_prefix.hpp"

namespace waggle::rest {
namespace {

bool is_qdrant_client(const http_request& request) {
  const auto agent = request.header("user-agent").value_or("");
  return agent.starts_with("qdrant-js") ||
         (agent.starts_with("python-client/") && agent.find(" python/") != std::string_view::npos);
}

}  // namespace

result<void> check_qdrant_prefix(const route_table& table, const http_request& request, const route_match& match) {
  if (request.segments.empty() || request.segments.front() == "qdrant") return {};
  const bool is_native_path = match.found != nullptr || !match.allow.empty();
  if (is_native_path && (request.segments.front() != "collections" || !is_qdrant_client(request))) return {};
  auto prefixed = request.segments;
  prefixed.insert(prefixed.begin(), "qdrant");
  if (table.match(request.method, prefixed).found == nullptr) return {};
  std::string advice = "Qdrant's API is under /qdrant; add that to the URL, or set qdrant.listen";
  if (request.method == "GET" && request.segments.size() == 4 && request.segments[2] == "points" &&
      !is_qdrant_client(request))
    advice += ". The native API reads a point with GET /collections/{name}/vectors/{id}";
  return failure(ec::route_not_found, advice);
}

}  // namespace waggle::rest
