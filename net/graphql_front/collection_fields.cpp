// The root fields for collections, totals and quotas.
#include <array>

#include "actors/operations/collections.hpp"
#include "net/graphql_front/root_fields.hpp"
#include "net/rest/collection_calls.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/shapes.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::rest {
namespace {

graphql::output config_value(const collection_config& config) {
  graphql::output hnsw;
  hnsw.set("m", config.hnsw.m)
      .set("efConstruction", config.hnsw.ef_construction)
      .set("efSearch", config.hnsw.ef_search);
  graphql::output value;
  value.set("dimension", config.dimension).set("metric", similarity_name(config.measure));
  value.set("hnswConfig", std::move(hnsw)).set("quantization", config.quantization).set("storageType", "mmap");
  value.set("shardingEnabled", config.shard_count > 1).set("shardCount", config.shard_count).set("graphEnabled", false);
  return value;
}

graphql::output collection_value(const collection_summary& one) {
  const auto& record = one.record;
  graphql::output value;
  value.set("name", record.config.name).set("config", config_value(record.config));
  if (!record.owner.is_nil()) value.set("tenantId", to_string(record.owner));
  value.set("createdAt", format_rfc3339(record.created_ms)).set("updatedAt", format_rfc3339(record.updated_ms));
  value.set("vectorCount", one.counters.points).set("documentCount", one.counters.documents);
  value.set("sizeBytes", size_bytes_of(one));
  return value;
}

field_reply collections_field(field_run run) {
  constexpr std::size_t value_bytes = 1024;
  const auto all = co_await run.c.db.list(run.c.scope);
  if (!all) co_return all.error();
  if (const auto room = run.reserve(all->size() * value_bytes); !room) co_return room.error();
  graphql::output::list items;
  for (const auto& one : *all) items.push_back(collection_value(one));
  co_return graphql::output(std::move(items));
}

field_reply collection_field(field_run run) {
  const auto found = co_await describe_collection(run.c, run.collection());
  if (!found) co_return found.error();
  co_return collection_value(found->summary);
}

graphql::output stats_value(const field_run& run, std::span<const collection_summary> all) {
  const auto& node = run.services.node;
  graphql::output value;
  value.set("version", node.version).set("uptimeSeconds", node.uptime_seconds());
  value.set("collectionCount", all.size()).set("totalVectors", totals_of(all).points);
  if (run.c.scope.who().standalone()) value.set("memoryUsageBytes", node.resident_bytes());
  return value;
}

field_reply stats_field(field_run run) {
  const auto all = co_await run.c.db.list(run.c.scope);
  if (!all) co_return all.error();
  co_return stats_value(run, *all);
}

graphql::output quota_value(const quota_sections& sections) {
  using json = graphql::output::json;
  graphql::output value;
  value.set("collections", json{sections.collections}).set("vectors", json{sections.vectors});
  value.set("storage", json{sections.storage}).set("graph", json{sections.graph});
  value.set("rateLimits", json{sections.rate_limits});
  value.set("plan", sections.plan.empty() ? graphql::output() : graphql::output(sections.plan));
  return value;
}

field_reply quota_field(field_run run) {
  const auto sections = co_await run.services.quotas(run.c);
  if (!sections) co_return sections.error();
  co_return quota_value(*sections);
}

constexpr auto creation_names = std::to_array<input_name>({
    {"name"},
    {"dimension"},
    {"metric"},
    {"description"},
    {"namedVectors", "named_vectors"},
    {"hnswM", "m", "hnsw"},
    {"hnswEfConstruction", "ef_construction", "hnsw"},
    {"quantization", "type", "quantization"},
    {"shardCount", "shard_count", "sharding"},
    {"enableGraph", "enabled", "graph"},
});

result<void> identify_creation(const graphql::input& arguments, operation_call& call) {
  call.identity = [&in = *arguments.member("input")] {
    std::string text;
    json_writer w(text);
    write_identity(w.begin_object(), in, creation_names);
    for (const std::string_view section : {"hnsw", "quantization", "sharding", "graph"}) {
      if (section == "quantization" && given_input(in, section) == nullptr) continue;
      write_identity(w.key(section).begin_object(), in, creation_names, section);
      w.end_object();
    }
    w.end_object();
    return text;
  };
  return {};
}

field_reply create_collection_field(field_run run) {
  input_binder binder;
  const auto members = binder.bind(run.input(), creation_names);
  if (!members) co_return members.error();
  const auto made = co_await create_collection_from(run.c, *members);
  if (!made) co_return made.error();
  co_return collection_value(*made);
}

field_reply delete_collection_field(field_run run) {
  if (const auto done = co_await ops::delete_collection(run.c, run.collection()); !done) co_return done.error();
  co_return mutation_result(1, "Collection '" + run.collection() + "' deleted");
}

constexpr auto collection_roots = std::to_array<root_field>({
    {"collections", "GET", "/collections", collections_field},
    {"collection", "GET", "/collections/{name}", collection_field},
    {"stats", "GET", "/stats", stats_field},
    {"quota", "GET", "/hub/usage/quota", quota_field},
    {"createCollection", "POST", "/collections", create_collection_field, identify_creation},
    {"deleteCollection", "DELETE", "/collections/{name}", delete_collection_field},
});

}  // namespace

std::span<const root_field> collection_fields() { return collection_roots; }

}  // namespace waggle::rest
