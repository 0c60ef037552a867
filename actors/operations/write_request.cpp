#include "actors/operations/write_request.hpp"

#include <algorithm>
#include <iterator>

namespace waggle::ops {

point_upsert upsert_of(std::vector<point> points) {
  point_upsert change;
  change.items.assign(std::make_move_iterator(points.begin()), std::make_move_iterator(points.end()));
  return change;
}

std::size_t write_request::size() const {
  if (const auto* upserted = std::get_if<point_upsert>(&change)) return upserted->items.size();
  if (const auto* updated = std::get_if<point_updates>(&change)) return updated->items.size();
  return target.ids.size() + target.invalid.size();
}

bool write_request::has_texts() const {
  const auto* upserted = std::get_if<point_upsert>(&change);
  const auto is_text = [](const upsert_item& item) { return std::holds_alternative<text_item>(item); };
  return upserted != nullptr && std::ranges::any_of(upserted->items, is_text);
}

}  // namespace waggle::ops
