#include "actors/operations/groups.hpp"

#include <algorithm>
#include <unordered_map>

#include "base/work_limit.hpp"

namespace waggle::ops {
namespace {

std::vector<std::string> groups_of(const scored_point& p, const payload_path& key) {
  std::vector<std::string> ids;
  if (p.row.payload.empty()) return ids;
  json_parser parser;
  const auto root = parser.parse(p.row.payload);
  if (!root) return ids;
  const auto add = [&](const json_value& v) {
    if (!v.is_string() && !v.is_integer()) return;
    auto id = v.to_text();
    if (std::find(ids.begin(), ids.end(), id) == ids.end()) ids.push_back(std::move(id));
  };
  key.any(*root, [&](const json_value& v) {
    add(v);
    if (v.is_array())
      for (const auto element : v.as_array()) add(json_value(element));
    return false;
  });
  return ids;
}

/// Fills groups with the points, best first. True: more points would change nothing.
bool fill(std::vector<point_group>& groups, const std::vector<scored_point>& found, const grouping& wanted, std::size_t groups_max) {
  std::unordered_map<std::string, std::size_t> places;
  for (const auto& p : found) {
    work_limit::check();
    for (auto& id : groups_of(p, wanted.key)) {
      auto place = places.find(id);
      if (place == places.end()) {
        if (groups.size() == groups_max) continue;
        place = places.emplace(id, groups.size()).first;
        groups.push_back({std::move(id), {}});
      }
      if (auto& hits = groups[place->second].hits; hits.size() < wanted.size) hits.push_back(p);
    }
  }
  return groups.size() == groups_max && std::all_of(groups.begin(), groups.end(), [&](const auto& g) { return g.hits.size() == wanted.size; });
}

}  // namespace

result<std::vector<point_group>> find_groups(shard_view::views shards, query_step query, const grouping& wanted, bool vectors) {
  const auto groups_max = query.limit;
  // Groups that lie further away than so many points are not found.
  constexpr std::size_t look_max = 100'000;
  const auto all = std::min(shard_view::count(shards, nullptr), look_max);
  constexpr std::size_t first_look = 64, next_look = 8;
  // Some groups may be small or far away: then as many points are looked at as it takes.
  for (auto look = std::max(first_look, 2 * groups_max * wanted.size);; look *= next_look) {
    query.limit = std::min(look, all);
    std::vector<point_group> groups;
    if (query.limit == 0) return groups;
    auto found = query_run(shards, vectors).run(query);
    if (!found) return found.error();
    const bool full = fill(groups, *found, wanted, groups_max);
    if (const auto few = check_points_found("limit", groups.size()); !few) return few.error();
    if (full || found->size() < query.limit || query.limit == all) return groups;
  }
}

}  // namespace waggle::ops
