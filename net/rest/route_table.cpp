// Adding and matching routes (routes.hpp).
#include <algorithm>

#include "net/http/error_body.hpp"
#include "net/rest/route_schemas.hpp"
#include "net/rest/route_shapes.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {
namespace {

std::vector<std::string_view> pattern_parts(std::string_view path) {
  std::vector<std::string_view> parts;
  for (auto rest = path.substr(1); !rest.empty();) {
    const auto part = rest.substr(0, rest.find('/'));
    parts.push_back(part.front() == '{' ? std::string_view{} : part);
    rest.remove_prefix(std::min(rest.size(), part.size() + 1));
  }
  return parts;
}

/// -1 = no match; else the number of literal parts, so that a literal beats a parameter.
int literals_matched(const std::vector<std::string_view>& parts, const std::vector<std::string>& segments) {
  int literal = 0;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].empty()) continue;
    if (parts[i] != segments[i]) return -1;
    ++literal;
  }
  return literal;
}

bool listed_before(const route& a, const route& b) {
  return a.handler && (!b.handler || &schema_of(a) < &schema_of(b));
}

}  // namespace

void route_table::add(route_group<handler_context> group) {
  for (const auto& row : group) add(row, row.handler);
}

void route_table::insert(route added) {
  auto parts = pattern_parts(added.path);
  patterns_.resize(std::max(patterns_.size(), parts.size() + 1));
  auto& same_length = patterns_[parts.size()];
  for (const auto& other : same_length)
    if (other.parts == parts && routes_[other.index].method == added.method)
      throw std::logic_error("route added twice: " + std::string(added.method) + " " + std::string(added.path));
  added.shape = shape_of(added);
  const auto place = std::ranges::upper_bound(routes_, added, listed_before);
  const auto index = static_cast<std::size_t>(place - routes_.begin());
  routes_.insert(place, std::move(added));
  for (auto& patterns : patterns_)
    for (auto& other : patterns)
      if (other.index >= index) ++other.index;
  same_length.insert(std::ranges::upper_bound(same_length, index, {}, &pattern::index), {index, std::move(parts)});
}

route_match route_table::match(std::string_view method, const std::vector<std::string>& segments) const {
  route_match m;
  if (segments.size() >= patterns_.size()) return m;
  int best = -1;
  const pattern* chosen = nullptr;
  for (const auto& p : patterns_[segments.size()]) {
    const int n = literals_matched(p.parts, segments);
    if (n < 0) continue;
    if (routes_[p.index].method == method && n > best) {
      best = n;
      chosen = &p;
    }
    if (m.allow.find(routes_[p.index].method) == m.allow.npos) {
      if (!m.allow.empty()) m.allow += ", ";
      m.allow += routes_[p.index].method;
    }
  }
  if (!chosen) return m;
  m.found = &routes_[chosen->index];
  m.allow.clear();
  for (std::size_t i = 0; i < chosen->parts.size(); ++i)
    if (chosen->parts[i].empty()) m.values.push_back(segments[i]);
  return m;
}

http_response route_table::error_for(const failure& why, const http_request& request) const {
  const std::string_view family = request.segments.empty() ? std::string_view() : request.segments.front();
  if (const auto own = error_writers_.find(family); own != error_writers_.end()) return own->second(why, request);
  const auto style = family == "hub" ? error_style::hub : family == "auth" ? error_style::auth : error_style::native;
  return error_response(why, request.correlation_id, style);
}

}  // namespace waggle::rest
