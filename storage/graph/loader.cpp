#include "storage/graph/loader.hpp"

#include <algorithm>
#include <map>

#include "base/work_limit.hpp"
#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/graph_header.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/graph/analyzers.hpp"
#include "storage/graph/embedding_points.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/lost_vector_marks.hpp"

namespace waggle {
namespace {

namespace gq = graph_query;

failure malformed_graph(std::string_view id) {
  auto why = failure::internal("The graph's record '" + std::string(id) + "' is malformed");
  why.message = "The stored graph cannot be read. " + why.log_text + "; restore a backup, or delete the graph";
  return why;
}

}  // namespace

/// Takes the points in the order of their ids: the header, nodes, relationships, the schema.
class graph_assembler {
 public:
  explicit graph_assembler(embedding_reader_ptr embeddings = nullptr) : embeddings_(std::move(embeddings)) {}

  /// False if the point is malformed.
  bool take(std::string_view id, std::string_view bytes) {
    const auto record = decode_point(id, bytes);
    return record && take_payload(id, record->data.payload);
  }

  bool take_payload(std::string_view id, const std::string& text) {
    if (id == graph_header_id) return take_header(text);
    const auto payload = parser_.parse(text);
    if (!header_ || !payload || !payload->is_object()) return false;
    try {
      gq::budget::spend_on_bytes(text.size());
      if (id == graph_schema_id) return (schema_ = load_graph_schema(*data_, *payload)).has_value();
      const auto key = parse_entity_point_id(id);
      return key && key->id < data_->next_id(key->kind) && take_entity(*key, *payload);
    } catch (const gq::query_error&) {
      return false;
    }
  }

  std::size_t memory_bytes() const { return data_->memory_bytes(); }

  result<graph_version_ptr> finish(std::uint64_t stamp) {
    if (header_ && !schema_) return malformed_graph(graph_schema_id);
    if (header_ && (std::cmp_not_equal(header_->nodes, data_->count(gq::entity_kind::node)) ||
                    std::cmp_not_equal(header_->relationships, data_->count(gq::entity_kind::relationship)) ||
                    header_->embeddings != embedding_count_))
      return malformed_graph(graph_header_id);
    auto schema = std::make_shared<const graph_schema>(schema_.value_or(graph_schema()));
    return std::make_shared<const graph_version>(
        graph_version{stamp, std::move(data_), std::move(schema), header_.has_value(), embedding_count_, unconverted_});
  }

 private:
  bool take_entity(entity_key key, const json_value& payload) {
    const auto open = [&](const gq::embedding::layout& shape) {
      ++embedding_count_;
      return gq::value::of(std::make_shared<gq::embedding>(shape, embedding_source(embeddings_, key, shape)));
    };
    if (!put_entity(*data_, key, payload, open)) return false;
    if (!unconverted_ &&
        std::ranges::any_of(*data_->view(key.kind, key.id).properties, gq::can_be_embedding, &gq::property::content))
      unconverted_ = key;
    return true;
  }

  bool take_header(std::string_view payload) {
    const auto header = decode_graph_header(payload);
    if (!header) return false;
    header_ = *header;
    data_->reserve_ids(gq::entity_kind::node, static_cast<gq::entity_id>(header->next_node));
    data_->reserve_ids(gq::entity_kind::relationship, static_cast<gq::entity_id>(header->next_relationship));
    return true;
  }

  json_parser parser_;
  std::shared_ptr<gq::memory_graph> data_ = std::make_shared<gq::memory_graph>(&graph_analyzers());
  embedding_reader_ptr embeddings_;
  std::uint64_t embedding_count_ = 0;
  std::optional<entity_key> unconverted_;
  std::optional<graph_header> header_;
  std::optional<graph_schema> schema_;
};

namespace {

/// Runs `work`, which feeds the assembler. Once `fits` refuses, the assembler takes no more, and that is the result.
result<void> within_memory(const graph_assembler& assembler, const memory_check& fits,
                           const std::function<result<void>()>& work) {
  std::optional<failure> no_room;
  const std::function<void()> watch = [&] {
    if (const auto room = fits ? fits(assembler.memory_bytes()) : result<void>(); !room) {
      no_room = room.error();
      gq::fail(gq::errors::out_of_memory, "{}", no_room->message);
    }
  };
  const gq::budget polling({.memory_bytes = SIZE_MAX, .watch = &watch});
  auto done = work();
  if (no_room) return *no_room;
  return done;
}

result<graph_version_ptr> read_graph_points(const kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys,
                                            collection_id collection, std::uint64_t stamp, const memory_check& fits,
                                            embedding_reader_ptr embeddings) {
  graph_assembler assembler(std::move(embeddings));
  std::optional<std::string> malformed;
  const auto range = keys.range(collection, shard_id{}, 'P');
  const auto visit = [&](std::string_view key, std::string_view bytes) {
    lost_vector_marks::remove(bytes);
    if (!assembler.take(tenant_keyspace::rest(key), bytes)) malformed = tenant_keyspace::rest(key);
    return !malformed;
  };
  const auto scan = [&] {
    // The vectors of entities' points are copies of properties, so the graph is complete without them.
    const lost_vector_marks marks;
    return kv.scan(kv_family::points, range.first,
                   keys.point(collection, shard_id{}, std::string(1, embedding_id_prefix)), visit, at);
  };
  if (const auto scanned = within_memory(assembler, fits, scan); !scanned) return scanned.error();
  if (malformed) return malformed_graph(*malformed);
  return assembler.finish(stamp);
}

bool has_all_embeddings(const gq::graph& g) try {
  for (const auto kind : {gq::entity_kind::node, gq::entity_kind::relationship}) {
    g.scan(kind, [&](gq::entity_id id) {
      for (const auto& p : *g.view(kind, id).properties)
        if (p.content.is(gq::value_type::embedding)) p.content.as_embedding().packed();
      return true;
    });
  }
  return true;
} catch (const gq::query_error&) {
  return false;
}

failure not_a_graph_copy() {
  return failure::validation("graph_copy",
                             "must name a collection that a restore with graph_as has made, and that is unchanged");
}

}  // namespace

struct graph_copy_loader::state {
  using packed_by_id = std::map<std::string, std::string>;

  memory_check fits;
  std::shared_ptr<packed_by_id> embeddings = std::make_shared<packed_by_id>();
  std::size_t embedding_bytes = 0;
  graph_assembler assembler{std::make_shared<embedding_reader>([all = embeddings](const std::string& id) {
    const auto found = all->find(id);
    return std::optional(found == all->end() ? std::string() : found->second);
  })};
  /// It is taken last, because an index may read embeddings.
  std::optional<std::string> schema;
};

graph_copy_loader::graph_copy_loader(memory_check fits) : state_(std::make_unique<state>()) {
  state_->fits = std::move(fits);
}
graph_copy_loader::~graph_copy_loader() = default;

result<void> graph_copy_loader::add(const std::vector<point_record>& page) {
  auto& assembler = state_->assembler;
  return within_memory(assembler, state_->fits, [&]() -> result<void> {
    for (const auto& record : page) {
      const auto& id = record.data.id.str();
      if (id.starts_with(embedding_id_prefix)) {
        state_->embedding_bytes += ((*state_->embeddings)[id] = packed_numbers_of(record.data)).size();
      } else if (id == graph_schema_id) {
        state_->schema = record.data.payload;
      } else if (!assembler.take_payload(id, record.data.payload)) {
        return not_a_graph_copy();
      }
    }
    return state_->fits(assembler.memory_bytes() + state_->embedding_bytes);
  });
}

result<graph_version_ptr> graph_copy_loader::finish() {
  const auto add_indexes = [this]() -> result<void> {
    if (state_->schema && !state_->assembler.take_payload(graph_schema_id, *state_->schema)) return not_a_graph_copy();
    return {};
  };
  if (const auto added = within_memory(state_->assembler, state_->fits, add_indexes); !added) return added.error();
  auto version = state_->assembler.finish(0);
  if (!version) return not_a_graph_copy();
  return version;
}

graph_version_ptr empty_graph_version() { return graph_assembler().finish(0).value(); }

result<graph_version_ptr> load_graph(const kv_store& kv, const tenant_context& who, const memory_check& fits) {
  const auto snapshot = kv.snapshot(who.tenant());
  if (!snapshot) return failure(ec::tenant_unavailable);
  const write_overlay store(kv, snapshot.get());
  const tenant_keyspace keys(who);
  const auto account = load_account(store, who.tenant());
  if (!account) return account.error();
  if (!*account || (*account)->graph_stamp == 0) return empty_graph_version();
  const auto id = store.get(kv_family::meta, keys.name_record(graph_collection_name));
  if (!id) return id.error();
  if (!*id) return failure::internal("a tenant has a graph's stamp, but not its collection");

  const collection_id collection(tenant_keyspace::read_be64(**id));
  if (const auto whole = check_not_restoring(kv, snapshot.get(), keys, collection); !whole) return whole.error();
  return read_graph_points(kv, snapshot.get(), keys, collection, (*account)->graph_stamp, fits,
                           stored_embeddings(kv, who));
}

result<void> check_restored_graph(const kv_store& kv, const tenant_context& who, collection_id staged,
                                  const memory_check& fits) {
  const auto loaded =
      read_graph_points(kv, nullptr, tenant_keyspace(who), staged, 0, fits, stored_embeddings(kv, who, staged));
  if (!loaded && loaded.error().code != ec::internal_error) return loaded.error();
  if (!loaded) return failure(ec::invalid_backup, loaded.error().log_text);
  const auto& g = *(*loaded)->data;
  for (const auto* index : g.indexes())
    if (index->unique && g.has_duplicates(index->name))
      return failure(ec::invalid_backup, "The graph violates its constraint '" + index->name + "'");
  return has_all_embeddings(g) ? result<void>()
                               : failure(ec::invalid_backup, "An embedding of the graph is missing or malformed");
}

result<memory_check> charge_load(memory_budget& budget, std::uint64_t entities, std::uint64_t stored_bytes) {
  constexpr std::uint64_t entity_bytes = 100;
  const auto charge = std::make_shared<memory_charge>(budget, memory_use::loads);
  // What lies beyond this may be embeddings, which stay in the store. The charge grows with the graph in any case.
  constexpr std::uint64_t expected_bytes_max = 1024;
  if (!charge->try_resize(std::min(stored_bytes, expected_bytes_max * entities) + entity_bytes * entities))
    return budget.refuse("loading the graph");
  // Writes stop at half of the budget. The rest is slack for a node with a smaller one.
  return memory_check([&budget, charge](std::size_t bytes) -> result<void> {
    if (bytes > budget.high_water())
      return failure(ec::query_limit_exceeded, "The graph needs more than three quarters of the node's memory budget");
    if (bytes > charge->bytes() && !charge->try_resize(bytes)) return budget.refuse("loading the graph");
    return {};
  });
}

}  // namespace waggle
