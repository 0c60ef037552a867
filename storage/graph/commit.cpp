#include "storage/graph/commit.hpp"

#include <algorithm>
#include <cstring>
#include <set>
#include <utility>

#include "base/uuid.hpp"
#include "graph_query/error.hpp"
#include "graph_query/store/entities.hpp"
#include "storage/apply/graph_header.hpp"
#include "storage/apply/records.hpp"
#include "storage/graph/embedding_points.hpp"

namespace waggle {
namespace {

namespace gq = graph_query;

constexpr std::size_t commit_bytes_max = std::size_t{128} << 20;
constexpr std::size_t rewrite_step_bytes = std::size_t{4} << 20;
/// See `collection_record::is_indexed`.
constexpr std::string_view indexed_notes = R"({"vector_indexes":true})";

/// Random, so that a commit never follows another leader's by chance.
std::uint64_t new_stamp() {
  const auto random = random_uuid_v4();
  std::array<std::uint64_t, 2> halves{};
  std::memcpy(halves.data(), random.data(), sizeof halves);
  return (halves[0] ^ halves[1]) | commit_stamp_bit;
}

graph_header header_of(const gq::graph& g, std::uint64_t embeddings) {
  const auto count = [&g](gq::entity_kind kind) { return static_cast<std::uint64_t>(g.count(kind)); };
  const auto next = [&g](gq::entity_kind kind) { return static_cast<std::uint64_t>(g.next_id(kind)); };
  return {count(gq::entity_kind::node), count(gq::entity_kind::relationship), next(gq::entity_kind::node),
          next(gq::entity_kind::relationship), embeddings};
}

vector_layout layout_of(const gq::index_definition& index, std::uint32_t dimensions) {
  const auto measure = index.similarity == gq::vector_similarity::cosine ? metric::cosine : metric::euclidean;
  return {vector_kind::dense, measure, datatype::float32, dimensions};
}

/// Whether the entity has this very value.
bool holds(const gq::entity_view& entity, const gq::property& p) {
  const auto* found = entity.properties ? gq::find(*entity.properties, p.key) : nullptr;
  return found && found->is_same(p.content);
}

/// Visits the entities from `next` on, nodes first. If `visit` returns false, so does this, and `next` is that entity.
bool scan_from(const gq::graph& g, entity_key& next, function_ref<bool(const gq::property_list&)> visit) {
  const auto visit_id = [&](gq::entity_id id) {
    if (id < next.id) return true;
    next.id = id;
    return visit(*g.view(next.kind, id).properties);
  };
  if (next.kind == gq::entity_kind::node) {
    if (!g.scan(next.kind, visit_id)) return false;
    next = {gq::entity_kind::relationship, 0};
  }
  return g.scan(next.kind, visit_id);
}

class commit_builder {
 public:
  commit_builder(graph_version_ptr base, std::shared_ptr<const gq::memory_graph> after, const commit_options& options)
      : unconverted(base->unconverted),
        base_(std::move(base)),
        after_(std::move(after)),
        options_(options),
        embeddings_(base_->embeddings) {}

  /// Returns whether a vector index came or went.
  bool follow_indexes() {
    auto& schema = edited_schema();
    bool any = false;
    const auto rewrite = [&](const gq::graph& g, const gq::index_definition& index) {
      if (!schema.pending) schema.pending.emplace();
      schema.pending->keys.insert(g.token_name(index.properties.front()));
      schema.pending->next = {};
      any = true;
    };
    for (const auto& [name, space] : base_->schema->spaces) {
      const auto& before = *base_->data->find_index(name);
      if (const auto* now = after_->find_index(name); now && *now == before) continue;
      if (base_->embeddings == 0) {
        vectors_.dropped.push_back(space.name());
      } else {
        schema.retired.insert(space.number);
      }
      schema.spaces.erase(name);
      rewrite(*base_->data, before);
    }
    for (const auto* index : after_->indexes()) {
      if (index->kind != gq::index_kind::vector || schema.spaces.contains(index->name)) continue;
      schema.spaces[index->name] = {schema.spaces_made++};
      if (index->dimensions != 0) declare(*index, index->dimensions);
      rewrite(*after_, *index);
    }
    return any;
  }

  void add(entity_key key) {
    gq::budget::spend();
    const auto before = base_->data->view(key.kind, key.id);
    const auto after = after_->view(key.kind, key.id);
    if (before.properties)
      for (const auto& p : *before.properties)
        if (p.content.is(gq::value_type::embedding) && !holds(after, p)) erase_embedding(key, p.content.as_embedding());
    if (!after.properties) {
      if (before.properties) count(erased_.ids.emplace_back(entity_point_id(key)).size());
      return;
    }
    write(key);
    for (const auto& p : *after.properties) {
      if (!p.content.is(gq::value_type::embedding)) continue;
      const bool is_new = !holds(before, p);
      if (is_new) new_embeddings_.emplace_back(key, p.content);
      if (is_new || changes_indexes(key.kind, p.key, before, after)) write_embedding(key, p);
    }
  }

  void rewrite_some() {
    auto& schema = edited_schema();
    if (!schema.pending) return;
    auto& next = schema.pending->next;
    std::set<gq::token> keys;
    for (const auto& name : schema.pending->keys) keys.insert(after_->find_token(name));
    // A log entry has each point once, and what this commit has written is as it should be.
    std::set<std::string> written;
    for (const auto& p : written_.points) written.insert(p.id.str());
    const auto until_bytes = bytes_ + rewrite_step_bytes;
    const bool is_done = scan_from(*after_, next, [&](const gq::property_list& properties) {
      if (bytes_ >= until_bytes) return false;
      bool has_list = false;
      for (const auto& p : properties) {
        if (!keys.contains(p.key)) continue;
        has_list = has_list || p.content.is(gq::value_type::list);
        if (p.content.is(gq::value_type::embedding) &&
            !written.contains(embedding_point_id(next, p.content.as_embedding().shape.stamp)))
          write_embedding(next, p);
      }
      if (has_list && !written.contains(entity_point_id(next))) write(next);
      return true;
    });
    if (!is_done) return;
    schema.pending.reset();
    for (auto& [name, space] : schema.spaces) space.filled = true;
    for (const auto number : std::exchange(schema.retired, {}))
      vectors_.dropped.push_back(graph_schema::space{number}.name());
  }

  graph_commit finish() {
    embeddings_ += new_embeddings_.size();
    if (const auto header = header_of(*after_, embeddings_);
        !base_->stored || header != header_of(*base_->data, base_->embeddings))
      write_point(std::string(graph_header_id), encode_graph_header(header));
    if (!base_->stored || edited_) write_point(std::string(graph_schema_id), encode_graph_schema(*after_, schema()));
    const graph_version version{new_stamp(), after_, edited_ ? edited_ : base_->schema, true, embeddings_, unconverted};
    graph_commit commit{base_, std::make_shared<const graph_version>(version), {}, bytes_, std::move(new_embeddings_)};
    commit.ops.emplace_back(commit_graph_op{base_->stamp, version.stamp, {}});
    if (base_->schema->spaces_made == 0 && schema().spaces_made != 0)
      commit.ops.emplace_back(set_notes_op{std::string(indexed_notes), ""});
    if (!vectors_.declared.empty() || !vectors_.dropped.empty()) commit.ops.emplace_back(std::move(vectors_));
    if (!erased_.ids.empty()) commit.ops.emplace_back(std::move(erased_));
    if (!written_.points.empty()) commit.ops.emplace_back(std::move(written_));
    return commit;
  }

  /// Of the new version.
  std::optional<entity_key> unconverted;

 private:
  const graph_schema& schema() const { return edited_ ? *edited_ : *base_->schema; }
  graph_schema& edited_schema() {
    if (!edited_) edited_ = std::make_shared<graph_schema>(*base_->schema);
    return *edited_;
  }

  void declare(const gq::index_definition& index, std::uint32_t dimensions) {
    constexpr std::uint32_t m_min = 2, m_max = 128, ef_min = 4;
    auto& space = edited_schema().spaces.at(index.name);
    space.dimensions = dimensions;
    auto hnsw = options_.hnsw;
    if (index.hnsw_m != 0) hnsw.m = std::clamp(index.hnsw_m, m_min, m_max);
    if (index.hnsw_ef_construction != 0) hnsw.ef_construction = std::max(index.hnsw_ef_construction, ef_min);
    vectors_.declared.push_back({space.name(), layout_of(index, dimensions), hnsw});
  }

  void count(std::size_t bytes) {
    bytes_ += bytes;
    if (bytes_ > commit_bytes_max)
      gq::fail(gq::errors::too_large, "A transaction writes at most {} MiB; write in batches", commit_bytes_max >> 20);
  }

  point& write_point(std::string id, std::string payload) {
    gq::budget::spend_on_bytes(payload.size());
    if (payload.size() > options_.payload_bytes_max)
      gq::fail(gq::errors::too_large, "The record `{}` would take {} bytes; limits.max_payload_kb allows {}", id,
               payload.size(), options_.payload_bytes_max);
    count(id.size() + payload.size());
    auto& written = written_.points.emplace_back();
    written.id = point_id::trusted(std::move(id), false);
    written.payload = std::move(payload);
    return written;
  }

  /// One for each index that covers the entity, among those whose property `is_meant`.
  std::vector<named_vector> indexed_vectors(entity_key key, function_ref<bool(const gq::property&)> is_meant) {
    std::vector<named_vector> found;
    const auto entity = after_->view(key.kind, key.id);
    // Declaring a space adds none. If it copies the schema, this loop goes on in the base's.
    for (const auto& [name, known] : schema().spaces) {
      const auto& index = *after_->find_index(name);
      const auto p = std::ranges::find(*entity.properties, index.properties[0], &gq::property::key);
      if (index.entities != key.kind || p == entity.properties->end() || !is_meant(*p) ||
          !gq::indexed_vector(index, entity, numbers_))
        continue;
      const auto size = static_cast<std::uint32_t>(numbers_.size());
      if (known.dimensions == 0) declare(index, size);
      if (size != schema().spaces.at(name).dimensions) continue;
      count(size * sizeof(float));
      put_by_name(found, named_vector{known.name(), layout_of(index, size), {numbers_.begin(), numbers_.end()}, {}});
    }
    return found;
  }

  void write(entity_key key) {
    auto vectors = indexed_vectors(key, [](const gq::property& p) { return p.content.is(gq::value_type::list); });
    write_point(entity_point_id(key), entity_payload(*after_, key)).named = std::move(vectors);
  }

  /// Whether a change of labels puts a property into a vector index, or takes it out of one.
  bool changes_indexes(gq::entity_kind kind, gq::token key, const gq::entity_view& before,
                       const gq::entity_view& after) const {
    return std::ranges::any_of(schema().spaces, [&](const auto& space) {
      const auto& index = *after_->find_index(space.first);
      return index.entities == kind && index.properties[0] == key &&
             gq::has_indexed_label(index, before) != gq::has_indexed_label(index, after);
    });
  }

  /// Nothing searches it, so its graph is the cheapest to build. None if there are too many sizes.
  std::vector<named_vector> plain_vector(const gq::value& embedding) {
    constexpr std::size_t sizes_max = 8;
    const auto size = embedding.as_embedding().shape.size;
    const vector_space space{
        "d" + std::to_string(size), {vector_kind::dense, metric::euclidean, datatype::float32, size}, {2, 4, 1}};
    if (!schema().plain_sizes.contains(size)) {
      if (schema().plain_sizes.size() >= sizes_max) return {};
      edited_schema().plain_sizes.insert(size);
      vectors_.declared.push_back(space);
    }
    gq::read_numbers(embedding, numbers_);
    count(size * sizeof(float));
    return {named_vector{space.name, space.layout, {numbers_.begin(), numbers_.end()}, {}}};
  }

  /// A damaged one stays as it is, so that its entity and its indexes can still be changed.
  void write_embedding(entity_key key, const gq::property& p) try {
    const auto& embedding = p.content.as_embedding();
    auto vectors = indexed_vectors(key, [&p](const gq::property& other) { return other.key == p.key; });
    if (vectors.empty() && embedding.shape.is_single) vectors = plain_vector(p.content);
    auto payload = embedding_payload(embedding, !vectors.empty());
    write_point(embedding_point_id(key, embedding.shape.stamp), std::move(payload)).named = std::move(vectors);
  } catch (const gq::query_error& error) {
    if (error.code != gq::errors::embedding_damaged) throw;
  }

  void erase_embedding(entity_key key, const gq::embedding& embedding) {
    // Beyond this, a reader of an older version that needs one gets a conflict.
    constexpr std::size_t held_bytes_max = std::size_t{32} << 20;
    count(erased_.ids.emplace_back(embedding_point_id(key, embedding.shape.stamp)).size());
    --embeddings_;
    held_bytes_ += embedding.shape.bytes();
    if (held_bytes_ > held_bytes_max) return;
    try {
      embedding.hold();
    } catch (const gq::query_error& error) {
      if (error.code != gq::errors::embedding_damaged) throw;
    }
  }

  graph_version_ptr base_;
  std::shared_ptr<const gq::memory_graph> after_;
  commit_options options_;
  std::shared_ptr<graph_schema> edited_;
  change_vectors_op vectors_;
  upsert_points_op written_;
  delete_points_op erased_;
  std::uint64_t embeddings_;
  std::vector<std::pair<entity_key, gq::value>> new_embeddings_;
  std::vector<double> numbers_;
  std::size_t bytes_ = 0, held_bytes_ = 0;
};

graph_commit make_conversion_step(const graph_version_ptr& base, const commit_options& options) {
  std::shared_ptr converted = gq::memory_graph::fork(base->data);
  gq::graph_writer writer(*converted);
  auto next = base->unconverted.value_or(entity_key());
  std::size_t bytes = 0;
  const bool is_done = scan_from(*base->data, next, [&](const gq::property_list& properties) {
    if (bytes >= 2 * rewrite_step_bytes) return false;
    if (std::ranges::none_of(properties, gq::can_be_embedding, &gq::property::content)) return true;
    for (const auto& p : properties) bytes += p.content.weight();
    writer.set_properties(gq::entity_value(*converted, next.kind, next.id), {}, false);
    return true;
  });
  const auto changes = writer.finish();
  commit_builder builder(base, std::move(converted), options);
  for (const auto id : changes.nodes) builder.add({gq::entity_kind::node, id});
  for (const auto id : changes.relationships) builder.add({gq::entity_kind::relationship, id});
  builder.unconverted = is_done ? std::nullopt : std::optional(next);
  return builder.finish();
}

}  // namespace

graph_commit make_commit(const graph_version_ptr& base, std::shared_ptr<const gq::memory_graph> after,
                         const gq::graph_changes& changes, const commit_options& options) {
  // A large entry is staged in small ones, so deletions do not count: a node of any degree can be deleted.
  const auto counted = [&](gq::entity_kind kind, const std::vector<gq::entity_id>& ids) {
    return static_cast<std::size_t>(
        std::ranges::count_if(ids, [&](gq::entity_id id) { return after->view(kind, id).properties != nullptr; }));
  };
  if (counted(gq::entity_kind::node, changes.nodes) + counted(gq::entity_kind::relationship, changes.relationships) >
      options.entities_max)
    gq::fail(gq::errors::too_large,
             "A transaction changes at most {} nodes and relationships; use CALL {{ }} IN TRANSACTIONS",
             options.entities_max);
  commit_builder builder(base, std::move(after), options);
  const bool rewrites = changes.indexes && builder.follow_indexes();
  for (const auto id : changes.nodes) builder.add({gq::entity_kind::node, id});
  for (const auto id : changes.relationships) builder.add({gq::entity_kind::relationship, id});
  if (rewrites) builder.rewrite_some();
  return builder.finish();
}

graph_commit make_rewrite_step(const graph_version_ptr& base, const commit_options& options) {
  if (!base->schema->pending) return make_conversion_step(base, options);
  commit_builder builder(base, base->data, options);
  builder.rewrite_some();
  return builder.finish();
}

collection_config graph_collection_config() {
  collection_config config;
  config.name = graph_collection_name;
  config.dimension = 0;
  return config;
}

}  // namespace waggle
