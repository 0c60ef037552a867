#include "actors/operations/chunk_windows.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>

#include "actors/data/chunk_order.hpp"
#include "storage/payload/filter_builder.hpp"

namespace waggle::ops {
namespace {

/// A chunk's document, and its index there.
using document_place = std::pair<std::string_view, std::int64_t>;

/// None unless it is one of several chunks.
std::optional<document_place> place_in_document(const found_row& point) {
  const auto document = point.row.id.substr(0, point.row.id.find('#'));
  const auto index = document == point.row.id ? std::nullopt : chunk_index_in(point.row.payload);
  if (!index || *index > std::numeric_limits<std::uint32_t>::max()) return std::nullopt;
  return document_place(document, *index);
}

using indexes_by_document = std::map<std::string_view, std::set<std::int64_t>>;

/// Takes as many documents out of `wanted` as one filter has room for beside the user's.
result<filter> take_filter(indexes_by_document& wanted, const filter& accept, const filter_context& filters) {
  constexpr std::size_t documents_at_once = 100;
  filter_builder builder(filters);
  builder.add(accept).should();
  for (std::size_t i = 0; i < documents_at_once && !wanted.empty(); ++i) {
    const auto one = wanted.extract(wanted.begin());
    const std::vector<match_value> indexes(one.mapped().begin(), one.mapped().end());
    builder.begin_group().match("parent_id", one.key()).match_any("chunk_index", indexes).end();
  }
  return builder.build();
}

}  // namespace

result<void> find_neighbours(shard_view::views shards, const query_request& plan, const filter_context& filters,
                             query_result& found) {
  constexpr std::size_t neighbours_max = 10'000;
  if (2 * plan.window * found.size() > neighbours_max)
    return failure::validation(
        "window", "would bring more than " + std::to_string(neighbours_max) + " chunks; lower it, or the limit");
  const auto window = static_cast<std::int64_t>(plan.window);
  indexes_by_document wanted;
  found.each_point([&](const scored_point& point, const point_group* /*group*/) {
    const auto place = place_in_document(point);
    for (auto step = -window; place && step <= window; ++step)
      if (step != 0) wanted[place->first].insert(place->second + step);
  });
  std::multimap<document_place, found_row> by_place;
  while (!wanted.empty()) {
    const auto accept = take_filter(wanted, plan.root.accept, filters);
    if (!accept) return accept.error();
    for (auto& chunk : shard_view::matching(shards, &*accept, neighbours_max, {}, false))
      if (const auto place = place_in_document(chunk)) by_place.emplace(*place, std::move(chunk));
  }
  for (auto& [place, chunk] : by_place) found.neighbours.push_back(std::move(chunk));
  return {};
}

std::vector<const found_row*> window_of(const query_result& found, const found_row& point, std::size_t window,
                                        window_side side) {
  const auto place = place_in_document(point);
  if (!place) return {};
  const auto first_from = [&](std::int64_t step) {
    return std::ranges::lower_bound(found.neighbours, std::optional(document_place(place->first, place->second + step)),
                                    std::less(), place_in_document);
  };
  const auto steps = static_cast<std::int64_t>(window), first = side == window_side::after ? 1 : -steps;
  std::vector<const found_row*> chunks;
  for (const auto& chunk : std::ranges::subrange(first_from(first), first_from(first + steps)))
    chunks.push_back(&chunk);
  return chunks;
}

}  // namespace waggle::ops
