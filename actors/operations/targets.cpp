#include "actors/operations/targets.hpp"

#include <set>

#include "actors/operations/uuid_ids.hpp"

namespace waggle::qdrant {

result<target> target::parse(const json_value& body, const open_collection& in) {
  target t;
  const auto points = body["points"];
  t.by_filter = !body["filter"].missing();
  if (t.by_filter == !points.missing()) return failure::validation("points", "must be a list of ids, or else `filter` be given");
  if (t.by_filter) {
    auto accept = in.read_filter(body);
    if (!accept) return accept.error();
    t.accept = std::move(*accept);
    return t;
  }
  if (!points.is_array()) return failure::validation("points", "must be an array of ids");
  for (const auto element : points.as_array()) {
    auto id = rest::read_id(json_value(element), "points");
    if (!id) return id.error();
    t.ids.push_back(id->str());
  }
  return t;
}

reply<target_points> find_points(handler_context& c, const open_collection& in, target wanted) {
  if (!wanted.by_filter) {
    auto finding = c.db.read_disk(c.scope, [&]() -> result<target_points> {
      const auto stored = stored_ids(*in.reader, wanted.ids);
      if (!stored) return stored.error();
      target_points found;
      std::set<std::string_view> seen;
      for (const auto& spellings : *stored)
        for (const auto& id : spellings)
          if (seen.insert(id).second) found.ids.push_back(id);
      return found;
    });
    co_return co_await std::move(finding);
  }
  auto work = c.db.compute(c.scope, [&]() -> result<target_points> {
    target_points found;
    const auto views = in.reader->views();
    for (const auto& one : shard_view::matching(views, &wanted.accept, std::numeric_limits<std::size_t>::max(), {}, false)) {
      found.ids.emplace_back(one.row.id);
      found.versions.push_back(one.row.seq);
    }
    return found;
  });
  co_return co_await std::move(work);
}

}  // namespace waggle::qdrant
