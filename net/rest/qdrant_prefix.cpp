#include "net/rest/qdrant_prefix.hpp"

namespace waggle::rest {
namespace {

bool is_qdrant_client(const http_request& request) {
  const auto agent = request.header("user-agent").value_or("");
  return agent.starts_with("qdrant-js") ||
         (agent.starts_with("python-client/") && agent.find(" python/") != std::string_view::npos);
}

/// The native route for what a request to /collections/{name}/points asks; empty if there is none to name.
std::string native_route_for(const http_request& request) {
  const auto& path = request.segments;
  if (path.size() < 3 || path.size() > 4 || path[0] != "collections" || path[2] != "points") return {};
  if (is_qdrant_client(request)) return {};
  if (request.method == "GET" && path.size() == 4)
    return "The native API reads a point with GET /collections/{name}/vectors/{id}";
  if (request.method != "DELETE") return {};
  return path.size() == 4 ? "The native API deletes a point with DELETE /collections/{name}/vectors/{id}"
                          : "The native API deletes points with POST /batch_delete";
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
  if (const auto native = native_route_for(request); !native.empty()) advice += ". " + native;
  return failure(ec::route_not_found, advice);
}

failure missing_route(const http_request& request, const route_match& match) {
  const auto code = match.allow.empty() ? ec::route_not_found : ec::method_not_allowed;
  const auto native = native_route_for(request);
  return native.empty() ? failure(code) : failure(code, std::string(info(code).text) + ". " + native);
}

}  // namespace waggle::rest
