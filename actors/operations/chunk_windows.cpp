#include "actors/operations/chunk_windows.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include "storage/payload/filter_builder.hpp"

namespace waggle::ops {
namespace {

/// None unless the id is that of one of several chunks.
std::vector<std::string> ids_beside(std::string_view id, std::size_t window, window_side side) {
  const auto mark = id.rfind('#');
  if (mark == std::string_view::npos) return {};
  std::uint32_t number = 0;
  const auto parsed = std::from_chars(id.begin() + mark + 1, id.end(), number);
  if (parsed.ec != std::errc() || parsed.ptr != id.end()) return {};
  const std::size_t index = number, first = side == window_side::after ? index + 1 : index - std::min(index, window);
  const auto end = side == window_side::after ? first + window : index;
  std::vector<std::string> ids;
  for (auto other = first; other < end; ++other) ids.emplace_back(id.substr(0, mark + 1)).append(std::to_string(other));
  return ids;
}

}  // namespace

result<void> find_neighbours(shard_view::views shards, const query_request& plan, const filter_context& filters,
                             query_result& found) {
  constexpr std::size_t neighbours_max = 10'000;
  if (2 * plan.window * found.size() > neighbours_max)
    return failure::validation(
        "window", "would bring more than " + std::to_string(neighbours_max) + " chunks; lower it, or the limit");
  std::set<std::string> ids;
  found.each_point([&](const scored_point& point, const point_group* /*group*/) {
    for (const auto side : {window_side::before, window_side::after})
      for (auto& id : ids_beside(point.row.id, plan.window, side)) ids.insert(std::move(id));
  });
  if (ids.empty()) return {};
  const auto accept = filter_builder(filters).has_id({ids.begin(), ids.end()}).add(plan.root.accept).build();
  if (!accept) return accept.error();
  found.neighbours = shard_view::matching(shards, &*accept, ids.size(), {}, false);
  return {};
}

std::vector<const found_row*> window_of(const query_result& found, const found_row& point, std::size_t window,
                                        window_side side) {
  const auto id_of = [](const found_row& one) { return one.row.id; };
  std::vector<const found_row*> chunks;
  for (const auto& id : ids_beside(point.row.id, window, side)) {
    const auto at = std::ranges::lower_bound(found.neighbours, std::string_view(id), {}, id_of);
    if (at != found.neighbours.end() && at->row.id == id) chunks.push_back(&*at);
  }
  return chunks;
}

}  // namespace waggle::ops
