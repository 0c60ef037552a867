#include "net/qdrant/write_decoder.hpp"

#include <algorithm>
#include <array>

#include "base/time_slice.hpp"
#include "net/qdrant/points.hpp"
#include "storage/json/point_request.hpp"

namespace waggle::qdrant {
namespace {

constexpr auto write_operations = std::to_array<write_operation>({
    {request_kind::upsert, "upsert", "PUT", "/qdrant/collections/{name}/points"},
    {request_kind::delete_points, "delete", "POST", "/qdrant/collections/{name}/points/delete"},
    {request_kind::set_payload, "set_payload", "POST", "/qdrant/collections/{name}/points/payload"},
    {request_kind::overwrite_payload, "overwrite_payload", "PUT", "/qdrant/collections/{name}/points/payload"},
    {request_kind::delete_payload, "delete_payload", "POST", "/qdrant/collections/{name}/points/payload/delete"},
    {request_kind::clear_payload, "clear_payload", "POST", "/qdrant/collections/{name}/points/payload/clear"},
    {request_kind::update_vectors, "update_vectors", "PUT", "/qdrant/collections/{name}/points/vectors"},
    {request_kind::delete_vectors, "delete_vectors", "POST", "/qdrant/collections/{name}/points/vectors/delete"},
});

request_kind kind_of_write(const write_request& request) {
  if (request.is<point_upsert>()) return request_kind::upsert;
  if (request.is<point_updates>()) return request_kind::update_vectors;
  if (request.is<point_deletion>()) return request_kind::delete_points;
  if (request.is<vector_deletion>()) return request_kind::delete_vectors;
  if (request.is<payload_overwrite>()) return request_kind::overwrite_payload;
  if (request.is<payload_key_deletion>()) return request_kind::delete_payload;
  return request.is<payload_clearing>() ? request_kind::clear_payload : request_kind::set_payload;
}

bool has_target(request_kind kind) { return kind != request_kind::upsert && kind != request_kind::update_vectors; }

result<void> check_point_count(std::size_t points, const write_schema& schema) {
  if (points > schema.items_max) return failure::validation("points", "holds more than limits.max_batch items");
  return {};
}

result<void> read_upserted(const json_value& body, const write_schema& schema, write_request& request) {
  if (!body["public_key"].missing())
    return failure(ec::unsupported_provider, "Encryption of payloads is not available",
                   R"({"requested":"public_key","available":[]})");
  if (auto few = check_point_count(rest::points_in(body), schema); !few) return few;
  auto points = read_points(body, schema.vectors, schema.payload_bytes_max, &request.documents);
  if (!points) return points.error();
  request.change = upsert_of(std::move(*points));
  return {};
}

result<void> read_vector_updates(const json_value& body, const write_schema& schema, write_request& request) {
  rest::decoder fields(body);
  const auto list = fields.array({"points"});
  if (fields.failed()) return fields.fault();
  if (auto few = check_point_count(list.size(), schema); !few) return few;
  auto& items = request.change.emplace<point_updates>().items;
  for (const auto element : list.as_array()) {
    const json_value one(element);
    const auto id = rest::read_id(one["id"], "id");
    if (!id) return id.error();
    if (one["payload"].size() > 0)
      return failure::validation("payload", "would be ignored in an update of vectors; upsert the point instead");
    point given;
    const auto documents = request.documents.size();
    if (auto read = read_point_vectors(one, items.size(), schema.vectors, given, &request.documents); !read)
      return read;
    if (given.vector.empty() && given.named.empty() && request.documents.size() == documents)
      return unprocessable("points[" + std::to_string(items.size()) + "].vector",
                           "must specify vectors to update for point");
    auto& update = items.emplace_back();
    update.id = id->str();
    update.named = std::move(given.named);
    if (!given.vector.empty()) update.vector = std::move(given.vector);
  }
  return {};
}

result<void> read_deleted_vectors(const json_value& body, const write_schema& schema, write_request& request) {
  rest::decoder fields(body);
  const auto list = fields.array({"vector", "vectors"});
  if (fields.failed()) return fields.fault();
  if (list.size() == 0) return unprocessable("vector", "must specify vector names to delete");
  std::size_t bytes = 0;
  auto& change = request.change.emplace<vector_deletion>();
  for (const auto element : list.as_array()) {
    if (!element.is_string()) return failure::validation("vector", "must be a list of names");
    if (auto added = add_deleted_vector(json_value(element).as_string(), schema, change, bytes); !added) return added;
  }
  return {};
}

result<void> read_vector_change(request_kind kind, const json_value& body, const write_schema& schema,
                                write_request& request) {
  if (kind == request_kind::upsert) return read_upserted(body, schema, request);
  if (kind == request_kind::update_vectors) return read_vector_updates(body, schema, request);
  return kind == request_kind::delete_vectors ? read_deleted_vectors(body, schema, request) : result<void>();
}

result<write_condition> read_write_condition(request_kind kind, const json_value& body, const write_schema& schema) {
  rest::decoder fields(body);
  const auto mode = fields.optional_text({"update_mode"}).value_or("upsert");
  if (mode != "upsert" && mode != "insert_only" && mode != "update_only")
    fields.refuse("update_mode", "must be upsert, insert_only or update_only");
  if (fields.failed()) return fields.fault();
  auto accept =
      body["update_filter"].missing() ? result<filter>() : filter::parse(body["update_filter"], schema.filters);
  if (!accept) return accept.error();
  const bool upserts = kind == request_kind::upsert;
  return write_condition{!upserts || mode != "update_only", !upserts || mode != "insert_only", std::move(*accept)};
}

result<void> read_write_target(const json_value& body, const write_schema& schema, write_target& target) {
  const auto points = body["points"];
  if (!body["filter"].missing()) {
    if (!points.missing())
      return failure::validation("points",
                                 "cannot be combined with `filter`; send one of them, or use has_id in the filter");
    auto accept = filter::parse(body["filter"], schema.filters);
    if (!accept) return accept.error();
    target.matching = std::move(*accept);
    return {};
  }
  if (points.missing()) return failure::validation("points", "must be a list of ids, or else `filter` be given");
  if (!points.is_array()) return failure::validation("points", "must be an array of ids");
  if (auto few = check_point_count(points.size(), schema); !few) return few;
  for (const auto element : points.as_array()) {
    const auto id = rest::read_id(json_value(element), "points");
    if (!id) return id.error();
    target.ids.push_back(id->str());
  }
  return {};
}

result<write_change> read_payload_merge(const json_value& body) {
  rest::decoder fields(body);
  payload_merge merge{fields.object({"payload"}), std::nullopt};
  if (!merge.members.present()) fields.refuse("payload", "is required");
  const auto name = fields.optional_text({"key"});
  if (fields.failed()) return fields.fault();
  if (name) {
    auto path = payload_path::parse(*name, "key");
    if (!path) return path.error();
    merge.key = std::move(*path);
  }
  return write_change(std::move(merge));
}

result<write_change> read_plain_change(request_kind kind, const json_value& body, std::size_t payload_bytes_max) {
  switch (kind) {
    case request_kind::delete_points: return write_change(point_deletion{});
    case request_kind::clear_payload: return write_change(payload_clearing{});
    case request_kind::set_payload: return read_payload_merge(body);
    case request_kind::delete_payload: {
      auto keys = read_keys(body["keys"], "keys");
      if (!keys) return keys.error();
      return write_change(payload_key_deletion{std::move(*keys)});
    }
    case request_kind::overwrite_payload: {
      rest::decoder fields(body);
      auto payload = fields.payload({"payload"}, payload_bytes_max);
      if (!body["payload"].is_object()) fields.refuse("payload", "is required");
      if (fields.failed()) return fields.fault();
      return write_change(payload_overwrite{std::move(payload)});
    }
    default: return write_change();
  }
}

result<const write_operation*> find_operation(const json_value& json) {
  if (auto checked = check_members(json, request_kind::operation); !checked) return checked.error();
  const write_operation* found = nullptr;
  for (const auto& one : write_operations) {
    if (!json[one.name].present()) continue;
    if (found != nullptr) return failure::validation("operations", "must each be one operation");
    found = &one;
  }
  if (found == nullptr) return failure::validation("operations", "holds an unknown operation");
  if (!json[found->name].is_object()) return failure::validation(found->name, "must be an object");
  return found;
}

}  // namespace

const write_operation& operation_of(const write_request& request) {
  return *std::ranges::find(write_operations, kind_of_write(request), &write_operation::kind);
}

const write_operation* operation_named(std::string_view name) {
  const auto* found = std::ranges::find(write_operations, name, &write_operation::name);
  return found == write_operations.end() ? nullptr : found;
}

result<void> add_deleted_vector(std::string_view name, const write_schema& schema, vector_deletion& change,
                                std::size_t& bytes) {
  // The operation of every point repeats them.
  constexpr std::size_t names_bytes_max = 4096, bytes_around_name = 32;
  const auto known = schema.vectors.require(name, "vector");
  if (!known) return known.error();
  const bool is_default = (*known)->is_default;
  if (is_default ? std::exchange(change.of_default, true) : std::ranges::count(change.names, name) != 0) return {};
  if (!is_default) change.names.emplace_back(name);
  bytes += name.size() + bytes_around_name;
  if (bytes <= names_bytes_max) return {};
  return failure::validation("vector", "has too many names; delete them in several requests");
}

bool selects_by_filter(request_kind kind, const json_value& body) {
  return has_target(kind) && !body["filter"].missing();
}

result<write_request> begin_write(request_kind kind, const json_value& body, std::size_t payload_bytes_max) {
  auto change = read_plain_change(kind, body, payload_bytes_max);
  if (!change) return change.error();
  write_request request;
  request.dialect = write_dialect::qdrant;
  request.change = std::move(*change);
  return request;
}

result<void> finish_write(request_kind kind, const json_value& body, const write_schema& schema,
                          write_request& request) {
  if (auto read = read_vector_change(kind, body, schema, request); !read) return read;
  if (has_target(kind)) return read_write_target(body, schema, request.target);
  auto condition = read_write_condition(kind, body, schema);
  if (!condition) return condition.error();
  request.condition = std::move(*condition);
  return {};
}

// A batch reports the faults of an operation in another order than its own route: condition, target, change.
result<decoded_operation> read_operation(const json_value& json, const write_schema& schema) {
  end_slice_if_over();
  const auto found = find_operation(json);
  if (!found) return found.error();
  const auto kind = (*found)->kind;
  const auto body = json[(*found)->name];
  if (auto checked = check_members(body, kind); !checked) return checked.error();
  auto condition = read_write_condition(kind, body, schema);
  if (!condition) return condition.error();
  write_target target;
  if (has_target(kind))
    if (auto read = read_write_target(body, schema, target); !read) return read.error();
  auto request = begin_write(kind, body, schema.payload_bytes_max);
  if (!request) return request.error();
  if (auto read = read_vector_change(kind, body, schema, *request); !read) return read.error();
  request->target = std::move(target);
  request->condition = std::move(*condition);
  return decoded_operation{std::move(*request), body};
}

}  // namespace waggle::qdrant
