#include "storage/graph/commit.hpp"

#include <algorithm>
#include <cstring>

#include "base/uuid.hpp"
#include "graph_query/error.hpp"
#include "storage/apply/graph_header.hpp"
#include "storage/apply/records.hpp"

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

graph_header header_of(const gq::graph& g) {
  const auto count = [&g](gq::entity_kind kind) { return static_cast<std::uint64_t>(g.count(kind)); };
  const auto next = [&g](gq::entity_kind kind) { return static_cast<std::uint64_t>(g.next_id(kind)); };
  return {count(gq::entity_kind::node), count(gq::entity_kind::relationship), next(gq::entity_kind::node),
          next(gq::entity_kind::relationship)};
}

vector_layout layout_of(const gq::index_definition& index) {
  const auto measure = index.similarity == gq::vector_similarity::cosine ? metric::cosine : metric::euclidean;
  return {vector_kind::dense, measure, datatype::float32, index.dimensions};
}

class commit_builder {
 public:
  commit_builder(graph_version_ptr base, std::shared_ptr<const gq::memory_graph> after, const commit_options& options)
      : base_(std::move(base)), after_(std::move(after)), options_(options) {}

  /// Returns whether a vector index came or went.
  bool follow_indexes() {
    auto& schema = edited_schema();
    const auto rewrite = [&schema](const gq::graph& g, const gq::index_definition& index) {
      if (!schema.pending) schema.pending.emplace();
      schema.pending->keys.insert(g.token_name(index.properties.front()));
      schema.pending->next = {};
    };
    for (const auto& [name, space] : base_->schema->spaces) {
      const auto& before = *base_->data->find_index(name);
      if (const auto* now = after_->find_index(name); now && *now == before) continue;
      vectors_.dropped.push_back(space.name());
      schema.spaces.erase(name);
      rewrite(*base_->data, before);
    }
    for (const auto* index : after_->indexes()) {
      if (index->kind != gq::index_kind::vector || schema.spaces.contains(index->name)) continue;
      const auto& space = schema.spaces[index->name] = {schema.spaces_made++};
      vectors_.declared.push_back({space.name(), layout_of(*index), options_.hnsw});
      rewrite(*after_, *index);
    }
    return changes_vectors();
  }

  void add(entity_key key) {
    gq::budget::spend();
    if (after_->view(key.kind, key.id).properties) {
      write(key);
    } else if (base_->data->view(key.kind, key.id).properties) {
      count(erased_.ids.emplace_back(entity_point_id(key)).size());
    }
  }

  void rewrite_some() {
    auto& schema = edited_schema();
    if (!schema.pending) return;
    auto& next = schema.pending->next;
    std::vector<gq::token> keys;
    for (const auto& name : schema.pending->keys) keys.push_back(after_->find_token(name));
    const auto until_bytes = bytes_ + rewrite_step_bytes;
    const auto visit = [&](gq::entity_id id) {
      if (id < next.id) return true;
      next.id = id;
      if (bytes_ >= until_bytes) return false;
      const auto has_list = [&properties = *after_->view(next.kind, id).properties](gq::token key) {
        const auto* content = gq::find(properties, key);
        return content && content->is(gq::value_type::list);
      };
      if (std::ranges::any_of(keys, has_list)) write(next);
      return true;
    };
    if (next.kind == gq::entity_kind::node) {
      if (!after_->scan(next.kind, visit)) return;
      next = {gq::entity_kind::relationship, 0};
    }
    if (!after_->scan(next.kind, visit)) return;
    schema.pending.reset();
    for (auto& [name, space] : schema.spaces) space.filled = true;
  }

  graph_commit finish() {
    if (const auto header = header_of(*after_); !base_->stored || header != header_of(*base_->data))
      write_point(std::string(graph_header_id), encode_graph_header(header));
    if (!base_->stored || edited_) write_point(std::string(graph_schema_id), encode_graph_schema(*after_, schema()));
    const graph_version version{new_stamp(), after_, edited_ ? edited_ : base_->schema, true};
    graph_commit commit{base_, std::make_shared<const graph_version>(version), {}, bytes_};
    commit.ops.emplace_back(commit_graph_op{base_->stamp, version.stamp, {}});
    if (base_->schema->spaces_made == 0 && changes_vectors())
      commit.ops.emplace_back(set_notes_op{std::string(indexed_notes), ""});
    if (changes_vectors()) commit.ops.emplace_back(std::move(vectors_));
    if (!erased_.ids.empty()) commit.ops.emplace_back(std::move(erased_));
    if (!written_.points.empty()) commit.ops.emplace_back(std::move(written_));
    return commit;
  }

 private:
  const graph_schema& schema() const { return edited_ ? *edited_ : *base_->schema; }
  graph_schema& edited_schema() {
    if (!edited_) edited_ = std::make_shared<graph_schema>(*base_->schema);
    return *edited_;
  }
  bool changes_vectors() const { return !vectors_.declared.empty() || !vectors_.dropped.empty(); }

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

  void write(entity_key key) {
    auto& written = write_point(entity_point_id(key), entity_payload(*after_, key));
    for (const auto& [name, space] : schema().spaces) {
      const auto& index = *after_->find_index(name);
      std::vector<float> values;
      if (index.entities != key.kind || !gq::indexed_vector(index, after_->view(key.kind, key.id), values)) continue;
      count(values.size() * sizeof(float));
      put_by_name(written.named, named_vector{space.name(), layout_of(index), std::move(values), {}});
    }
  }

  graph_version_ptr base_;
  std::shared_ptr<const gq::memory_graph> after_;
  commit_options options_;
  std::shared_ptr<graph_schema> edited_;
  change_vectors_op vectors_;
  upsert_points_op written_;
  delete_points_op erased_;
  std::size_t bytes_ = 0;
};

}  // namespace

graph_commit make_commit(const graph_version_ptr& base, std::shared_ptr<const gq::memory_graph> after,
                         const gq::graph_changes& changes, const commit_options& options) {
  if (changes.nodes.size() + changes.relationships.size() > options.entities_max)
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
