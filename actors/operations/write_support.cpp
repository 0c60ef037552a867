#include "actors/operations/write_support.hpp"

#include <algorithm>
#include <cmath>

#include "actors/client/refusal.hpp"
#include "actors/cluster/membership.hpp"
#include "base/checksum.hpp"
#include "base/clock.hpp"
#include "actors/operations/growth.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::rest {

result<std::string> collection_of(handler_context& c, json_value root) {
  if (!root.is_object()) return failure::validation("body", "must be a JSON object");
  const auto named = root["collection"];
  std::string text;
  if (named.is_string())
    text = named.as_string();
  else if (!named.missing())
    return failure::validation("collection", "must be a string");
  else if (const auto header = c.http().header("x-waggle-collection"))
    text = *header;
  else
    return failure::validation("collection", "is required");
  if (read_canonical_name(text) && !c.scope.who().standalone()) return c.scope.bare_name(text);
  auto name = collection_name::parse(text);
  if (!name) return name.error();
  return name->str();
}

namespace {
result<collection_config> default_config(handler_context& c, const std::string& name, std::size_t dimension) {
  const auto& defaults = c.config.collections;
  collection_config config;
  config.name = name;
  if (dimension < 1 || dimension > limits::dimension_max) return failure(ec::invalid_dimension);
  config.dimension = static_cast<std::uint32_t>(dimension);
  config.measure = parse_metric(defaults.metric).value_or(metric::cosine);
  config.embedding_provider = defaults.embedding_provider;
  config.hnsw = {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search};
  config.quantization = defaults.quantization;
  if (auto fits = c.db.providers().check(config.embedding_provider, config.dimension); !fits) return fits.error();
  return config;
}

/// Whoever may not make collections doesn't make one by writing to it.
bool may_create(handler_context& c) {
  static const auto* const to = match_route("POST", {"collections"}).found;
  return c.routes.admit(*c.who, *to).has_value();
}
}  // namespace

boost::asio::awaitable<result<std::shared_ptr<const collection_reader>>> open_or_create(
    handler_context& c, std::string name, std::vector<const point*> coming) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (reader || reader.error().code != ec::collection_not_found || !may_create(c)) co_return reader;
  auto valid = collection_name::parse(name);
  if (!valid) co_return reader;
  auto config = default_config(c, valid->str(), coming.empty() ? c.config.collections.dimension : coming.front()->vector.size());
  if (!config) co_return config.error();
  std::erase_if(coming, [&config](const point* p) { return !check_vector(*config, p->vector); });
  if (const auto room = co_await check_room_for(c, std::move(coming), nullptr); !room) co_return room.error();
  auto made = co_await make_collection(c, std::move(*config), "create");
  // Somebody else may have made it meanwhile: then it is there.
  if (!made && made.error().code != ec::collection_already_exists) co_return made.error();
  co_return co_await c.db.open(c.scope, std::move(name), false);
}

boost::asio::awaitable<result<collection_config>> config_or_defaults(handler_context& c, std::string name) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (reader) co_return (*reader)->record().config;
  if (reader.error().code != ec::collection_not_found) co_return reader.error();
  co_return default_config(c, name, c.config.collections.dimension);
}

result<void> check_vector(const collection_config& config, const std::vector<float>& vector) {
  if (vector.size() != config.dimension) {
    const auto expected = std::to_string(config.dimension), actual = std::to_string(vector.size());
    return failure(ec::dimension_mismatch, "Vector has dimension " + actual + ", the collection has " + expected,
                   "{\"expected\":" + expected + ",\"actual\":" + actual + "}");
  }
  if (config.measure != metric::cosine) return {};
  if (std::ranges::all_of(vector, [](float v) { return v == 0; })) return failure::validation("vector", "must not be all zero in a cosine collection");
  return {};
}

result<void> batch_fits(handler_context& c, json_value list, std::string_view field) {
  if (list.size() <= c.config.limits.batch_items_max) return {};
  return failure::validation(field, "holds more than " + std::to_string(c.config.limits.batch_items_max) + " items");
}

result<bool> read_atomic(json_value root) {
  const auto atomic = root["config"]["atomic"];
  if (!atomic.missing() && !atomic.is_bool()) return failure::validation("config.atomic", "must be true or false");
  return atomic.is_bool() && atomic.as_bool();
}

database::reply<void> check_atomic(handler_context& c, const batch_answer& batch) {
  for (const auto& item : batch.items)
    if (item.code != ec::ok) co_return failure::validation("config.atomic", "nothing was written, because item " + std::to_string(item.index) + " is invalid: " + item.error);
  const auto reader = co_await c.db.open(c.scope, batch.collection, false);
  if (batch.items.size() > 1 && reader && (*reader)->record().spread)
    co_return failure(ec::not_implemented, "config.atomic: the shards of distributed collection '" + batch.collection + "' commit separately; remove it and check each item's status");
  co_return result<void>();
}

result<void> all_know_newest_operations(const handler_context& c, std::uint32_t since) {
  if (!c.node.members || c.node.members->who_lacks(since) == 0) return {};
  return failure(ec::conflict, "Some node of the cluster runs an earlier version, which does not know this");
}

std::shared_ptr<write_command> command_of(handler_context& c) {
  auto command = std::make_shared<write_command>();
  command->request_key = c.scope.request_key();
  command->fingerprint = command->request_key.empty() ? 0 : c.scope.fingerprint();
  return command;
}
std::shared_ptr<write_command> command_of(handler_context& c, operation op) {
  auto command = command_of(c);
  command->ops.push_back(std::move(op));
  return command;
}

void set_error(batch_item& row, const failure& f) {
  row.code = f.code;
  row.error = f.message;
}

std::uint64_t operation_id(const handler_context& c) {
  if (!c.scope.request_key().empty()) return crc32c(c.scope.request_key());
  const system_clock time;
  static const std::int64_t began_us = 1000 * time.unix_ms() - time.steady_us();
  return static_cast<std::uint64_t>(began_us + time.steady_us());
}

std::optional<failure> first_refusal(const write_outcome& outcome) {
  if (outcome.message.empty()) return std::nullopt;
  const auto item = std::ranges::find_if(outcome.items, [](const auto& one) { return one.code != ec::ok && one.code != ec::vector_not_found && one.code != ec::precondition_failed; });
  if (item == outcome.items.end()) return std::nullopt;
  auto why = outcome.quota ? refusal_of(*outcome.quota) : failure(item->code);
  why.message += (why.message.ends_with('.') ? " " : ". ") + outcome.message;
  return why;
}

std::optional<failure> first_failure(const write_outcome& outcome) {
  if (auto refused = first_refusal(outcome)) return refused;
  for (const auto& item : outcome.items)
    if (item.code != ec::ok) return failure(item.code);
  return std::nullopt;
}

}  // namespace waggle::rest
