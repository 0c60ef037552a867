#include "actors/operations/write_support.hpp"

#include <algorithm>
#include <cmath>

#include "actors/client/refusal.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/default_provider.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/checksum.hpp"
#include "base/clock.hpp"
#include "storage/json/decoder.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle::ops {

namespace {
bool is_without_model(const context& c, const std::string& provider) { return provider == no_provider && !c.db.providers().is_remote(provider); }

/// Whoever may not make collections doesn't make one by writing to it.
bool may_create(context& c) { return c.checks.authorize(*c.who, 'C', "create_collection").has_value(); }
}  // namespace

result<collection_config> default_config(const context& c, const std::string& name, std::optional<std::size_t> own_dimension) {
  const auto& defaults = c.config.collections;
  collection_config config;
  config.name = name;
  config.embedding_provider = default_provider(c, own_dimension);
  const auto of_provider = c.db.providers().dimension(config.embedding_provider, defaults.dimension);
  const std::size_t dimension = own_dimension.value_or(of_provider ? *of_provider : defaults.dimension);
  if (dimension > limits::dimension_max) return failure(ec::invalid_dimension);
  config.dimension = static_cast<std::uint32_t>(dimension);
  config.measure = rest::parse_metric(defaults.metric).value_or(metric::cosine);
  config.hnsw = {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search};
  config.quantization = defaults.quantization;
  return config;
}

reply<opened_collection> open_or_create(context& c, std::string name, std::vector<const point*> coming, std::optional<std::size_t> own_dimension,
                                        creation_check check) {
  opened_collection opened;
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) {
    if (reader.error().code != ec::collection_not_found) co_return reader.error();
    if (!may_create(c)) {
      auto missing = reader.error();
      missing.message += ", and this key may not create collections; create it with one that may";
      co_return missing;
    }
    auto valid = collection_name::parse(name);
    if (!valid || std::ranges::any_of(coming, [](const point* p) { return !p->named.empty(); })) co_return reader.error();  // they have to be declared
    auto config = default_config(c, valid->str(), own_dimension);
    if (!config) co_return config.error();
    if (const auto accepted = check ? check(*config) : result<void>(); !accepted) co_return accepted.error();
    collection_notes notes;
    if (is_without_model(c, config->embedding_provider)) {
      notes.vector_source = name_of(vector_origin::client);
      config->vectors.default_optional = !own_dimension;
    }
    std::erase_if(coming, [&config](const point* p) { return !p->vector.empty() && !check_vector(*config, p->vector); });
    if (const auto room = co_await check_room_for(c, std::move(coming), nullptr); !room) co_return room.error();
    add_creation_notes(c, *config, notes);
    auto noted = notes.text();
    if (!noted) co_return noted.error();
    auto made = co_await make_collection(c, std::move(*config), "create", std::move(*noted));
    // Somebody else may have made it meanwhile: then it is there.
    if (!made && made.error().code != ec::collection_already_exists) co_return made.error();
    opened.created = made.has_value();
    reader = co_await c.db.open(c.scope, std::move(name), false);
    if (!reader) co_return reader.error();
  }
  opened.reader = std::move(*reader);
  co_return opened;
}

reply<collection_config> embedding_config(context& c, std::string name) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (reader) {
    if (auto same = check_embedding_model(c, (*reader)->record()); !same) co_return same.error();
    co_return (*reader)->record().config;
  }
  if (reader.error().code != ec::collection_not_found) co_return reader.error();
  co_return default_config(c, name, std::nullopt);
}

reply<embedding_roles> roles_of(context& c, const collection_config& config) {
  if (!c.db.providers().is_remote(config.embedding_provider)) co_return embedding_roles();
  const auto reader = co_await c.db.open(c.scope, config.name, false);
  if (reader) co_return (*reader)->schema()->roles();
  if (reader.error().code != ec::collection_not_found) co_return reader.error();
  co_return c.db.providers().roles(config.embedding_provider);
}

result<void> check_has_default_vector(const collection_config& config) {
  if (config.dimension != 0) return {};
  if (config.embedding_provider == "none" && config.vectors.named.empty())
    return failure::validation("vector", "collection '" + config.name + "' holds only texts; give it a model with the reembed route, or create one with a `dimension`");
  return failure::validation("vector", "collection '" + config.name + "' has no default vector; write `named_vectors`, and search with `using`");
}

result<void> fit_point(const collection_config& config, point& p) {
  if (auto fits = rest::fit_named_vectors(config.vectors, p.named); !fits) return fits;
  p.stored_as = config.vectors.default_stored_as;
  return p.vector.empty() && config.may_lack_default_vector() ? result<void>() : check_vector(config, p.vector);
}

result<void> check_vector(const collection_config& config, const std::vector<float>& vector) {
  if (auto has = check_has_default_vector(config); !has) return has;
  if (vector.size() != config.dimension) {
    const auto expected = std::to_string(config.dimension), actual = std::to_string(vector.size());
    return failure(ec::dimension_mismatch, "Vector has dimension " + actual + ", the collection has " + expected,
                   "{\"expected\":" + expected + ",\"actual\":" + actual + "}");
  }
  if (auto fits = rest::check_range(config.vectors.default_stored_as, vector, "vector"); !fits) return fits;
  if (config.measure != metric::cosine) return {};
  if (std::ranges::all_of(vector, [](float v) { return v == 0; })) return failure::validation("vector", "must not be all zero in a cosine collection");
  return {};
}

std::shared_ptr<write_command> command_of(context& c, std::string_view step) {
  auto command = std::make_shared<write_command>();
  command->request_key = c.scope.request_key();
  if (!command->request_key.empty() && !step.empty()) command->request_key.append("\n").append(step);
  command->fingerprint = command->request_key.empty() ? 0 : c.scope.fingerprint();
  return command;
}
std::shared_ptr<write_command> command_of(context& c, operation op, std::string_view step) {
  auto command = command_of(c, step);
  command->ops.push_back(std::move(op));
  return command;
}

result<void> check_embedding_model(const context& c, const collection_record& record) {
  const auto model = embedding_model_of(record);
  return model.empty() ? result<void>() : c.db.providers().check_model(record.config.embedding_provider, model);
}

reply<std::vector<float>> embed_one(context& c, const collection_record& record, std::string text) {
  const auto& config = record.config;
  if (auto same = check_embedding_model(c, record); !same) co_return same.error();
  if (auto has = check_has_default_vector(config); !has) co_return has.error();
  std::vector<std::string> texts;
  texts.push_back(std::move(text));
  auto use = record.schema()->roles().of(embedding_role::query);
  auto vectors = co_await c.db.embed(c.scope, config.embedding_provider, std::move(texts), config.dimension, std::move(use));
  if (!vectors) co_return vectors.error();
  co_return std::move(vectors->front());
}

std::uint64_t operation_id(const context& c) {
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
  why.message += (outcome.quota ? " " : ". ") + outcome.message;
  return why;
}

std::optional<failure> first_failure(const write_outcome& outcome) {
  if (auto refused = first_refusal(outcome)) return refused;
  for (const auto& item : outcome.items)
    if (item.code != ec::ok) return failure(item.code);
  return std::nullopt;
}

}  // namespace waggle::ops
