#include "net/qdrant/write_bodies.hpp"

#include "net/rest/data_request.hpp"
#include "storage/json/point_request.hpp"
#include "storage/log/operation.hpp"

namespace waggle::qdrant {
namespace {

/// What this release does not do must not be ignored.
result<void> refuse_later(const json_value& body) {
  if (!body["public_key"].missing())
    return failure(ec::unsupported_provider, "Encryption of payloads is not available", R"({"requested":"public_key","available":[]})");
  return {};
}

result<void> fits(const handler_context& c, std::size_t points) {
  if (points > c.config.limits.batch_items_max) return failure::validation("points", "holds more than limits.max_batch items");
  return {};
}

}  // namespace

result<std::vector<point>> read_upsert(const handler_context& c, const json_value& body, const open_collection& in) {
  if (auto fine = refuse_later(body); !fine) return fine.error();
  if (auto fine = fits(c, rest::points_in(body)); !fine) return fine.error();
  return read_points(body, in.vectors, c.config.limits.payload_bytes_max);
}

result<std::vector<update_point_op>> read_vectors(const handler_context& c, const json_value& body, const open_collection& in) {
  rest::decoder d(body);
  const auto list = d.array({"points"});
  if (d.failed()) return d.fault();
  if (auto fine = fits(c, list.size()); !fine) return fine.error();
  std::vector<update_point_op> ops;
  for (const auto element : list.as_array()) {
    const json_value one(element);
    auto id = rest::read_id(one["id"], "id");
    if (!id) return id.error();
    if (one["payload"].size() > 0) return failure::validation("payload", "would be ignored in an update of vectors; upsert the point instead");
    point given;
    if (auto read = read_point_vectors(one, ops.size(), in.vectors, given); !read) return read.error();
    if (given.vector.empty() && given.named.empty())
      return unprocessable("points[" + std::to_string(ops.size()) + "].vector", "must specify vectors to update for point");
    auto& op = ops.emplace_back();
    op.id = id->str();
    op.named = std::move(given.named);
    if (!given.vector.empty()) op.vector = std::move(given.vector);
  }
  return ops;
}

result<write_condition> read_condition(const json_value& body, const open_collection& in) {
  rest::decoder d(body);
  const auto mode = d.optional_text({"update_mode"}).value_or("upsert");
  if (mode != "upsert" && mode != "insert_only" && mode != "update_only") d.refuse("update_mode", "must be upsert, insert_only or update_only");
  if (d.failed()) return d.fault();
  auto accept = body["update_filter"].missing() ? result<filter>() : filter::parse(body["update_filter"], in.filters());
  if (!accept) return accept.error();
  return write_condition{mode != "update_only", mode != "insert_only", std::move(*accept)};
}

result<std::vector<std::string>> read_vector_names(const json_value& body, const open_collection& in) {
  rest::decoder d(body);
  const auto list = d.array({"vector", "vectors"});
  if (d.failed()) return d.fault();
  if (list.size() == 0) return unprocessable("vector", "must specify vector names to delete");
  // The operation of every point repeats them.
  constexpr std::size_t bytes_max = 4096, bytes_around_name = 32;
  std::size_t bytes = 0;
  std::vector<std::string> names;
  for (const auto element : list.as_array()) {
    const json_value name(element);
    if (!name.is_string()) return failure::validation("vector", "must be a list of names");
    if (const auto known = in.vectors.require(name.as_string(), "vector"); !known) return known.error();
    if (std::ranges::count(names, name.as_string()) != 0) continue;
    bytes += names.emplace_back(name.as_string()).size() + bytes_around_name;
    if (bytes > bytes_max) return failure::validation("vector", "has too many names; delete them in several requests");
  }
  return names;
}

result<target> read_target(const handler_context& c, const json_value& body, const open_collection& in) {
  target t;
  const auto points = body["points"];
  t.by_filter = !body["filter"].missing();
  if (t.by_filter && !points.missing()) return failure::validation("points", "cannot be combined with `filter`; send one of them, or use has_id in the filter");
  if (!t.by_filter && points.missing()) return failure::validation("points", "must be a list of ids, or else `filter` be given");
  if (t.by_filter) {
    auto accept = in.read_filter(body);
    if (!accept) return accept.error();
    t.accept = std::move(*accept);
    return t;
  }
  if (!points.is_array()) return failure::validation("points", "must be an array of ids");
  if (auto fine = fits(c, points.size()); !fine) return fine.error();
  auto ids = rest::read_ids(points, "points");
  if (!ids) return ids.error();
  t.ids = std::move(*ids);
  return t;
}

result<void> authorize_deletion(const handler_context& c, const json_value& body) {
  return body["filter"].missing() ? result<void>() : c.checks.authorize(*c.who, 'D', "delete_by_filter");
}

result<payload_part> read_payload_part(const json_value& body) {
  rest::decoder fields(body);
  payload_part part{fields.object({"payload"}), std::nullopt};
  if (!part.payload.present()) fields.refuse("payload", "is required");
  const auto name = fields.optional_text({"key"});
  if (fields.failed()) return fields.fault();
  if (!name) return part;
  auto path = payload_path::parse(*name, "key");
  if (!path) return path.error();
  part.key = std::move(*path);
  return part;
}

result<std::string> read_whole_payload(const handler_context& c, const json_value& body) {
  rest::decoder fields(body);
  auto payload = fields.payload({"payload"}, c.config.limits.payload_bytes_max);
  if (!body["payload"].is_object()) fields.refuse("payload", "is required");
  if (fields.failed()) return fields.fault();
  return payload;
}

}  // namespace waggle::qdrant
