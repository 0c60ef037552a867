#include "storage/graph/embedding_points.hpp"

#include <atomic>
#include <utility>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "graph_query/error.hpp"
#include "storage/apply/records.hpp"
#include "storage/graph/property_codec.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/collection_config.hpp"

namespace waggle {
namespace gq = graph_query;
namespace {

class store_reader {
 public:
  store_reader(const kv_store& kv, const tenant_context& who, std::optional<collection_id> staged)
      : kv_(kv), who_(who), collection_(staged.value_or(collection_id()).value), is_staged_(staged.has_value()) {}

  result<std::optional<std::string>> read(const std::string& id) {
    work_limit::before_waiting();
    auto found = read_known(id);
    if (!found || *found || is_staged_) return found;
    // The collection is made by the first commit, and replaced by a restore.
    std::string stored;
    const auto exists = kv_.get(kv_family::meta, tenant_keyspace(who_).name_record(graph_collection_name), stored);
    if (!exists) return exists.error();
    if (*exists) collection_ = tenant_keyspace::read_be64(stored);
    return read_known(id);
  }

 private:
  result<std::optional<std::string>> read_known(const std::string& id) const {
    std::string stored;
    const auto key = tenant_keyspace(who_).point(collection_id(collection_.load()), shard_id{}, id);
    const auto exists = kv_.get(kv_family::points, key, stored);
    if (!exists) return exists.error();
    if (!*exists) return std::optional<std::string>();
    const auto record = decode_point(id, stored);
    if (!record) return record.error();
    return std::optional(packed_numbers_of(record->data));
  }

  const kv_store& kv_;
  const tenant_context who_;
  std::atomic<std::uint64_t> collection_;
  bool is_staged_;
};

}  // namespace

std::string embedding_point_id(entity_key owner, std::uint64_t stamp) {
  return embedding_id_prefix + entity_point_id(owner) + "." + stamp_text(stamp);
}

std::optional<entity_key> entity_of_point(std::string_view id) {
  return parse_entity_point_id(id.starts_with(embedding_id_prefix) ? id.substr(1, id.find('.') - 1) : id);
}

std::string embedding_payload(const gq::embedding& e, bool in_vector) {
  if (e.shape.is_single && in_vector) return {};
  std::string out;
  json_writer(out)
      .begin_object()
      .member(e.shape.is_single ? "float32s" : "float64s", encode_packed(*e.packed()))
      .end_object();
  return out;
}

std::string packed_numbers_of(const point& p) {
  thread_local json_parser parser;
  if (const auto payload = p.payload.empty() ? result<json_value>(json_value()) : parser.parse(p.payload)) {
    for (const auto* member : {"float64s", "float32s"})
      if (const auto text = (*payload)[member]; text.is_string()) return decode_packed(text.as_string()).value_or("");
  }
  if (p.named.empty()) return {};
  const auto& values = p.named.front().values;
  return {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(float)};
}

embedding_reader_ptr stored_embeddings(const kv_store& kv, const tenant_context& who,
                                       std::optional<collection_id> staged) {
  return std::make_shared<embedding_reader>(
      [store = std::make_shared<store_reader>(kv, who, staged)](const std::string& id) { return store->read(id); });
}

gq::embedding::source embedding_source(embedding_reader_ptr reader, entity_key owner,
                                       const gq::embedding::layout& shape) {
  return [reader = std::move(reader), owner, shape] {
    auto found = (*reader)(embedding_point_id(owner, shape.stamp));
    if (found && *found && (*found)->size() == shape.bytes()) return std::move(**found);
    const auto* kind = owner.kind == gq::entity_kind::node ? "node" : "relationship";
    if (found && !*found)
      gq::fail(gq::errors::embedding_replaced, "An embedding of {} {} was replaced or deleted meanwhile; retry", kind,
               owner.id);
    if (!found && found.error().code != ec::corrupt_data)
      gq::fail(gq::errors::store_unavailable, "An embedding of {} {} cannot be read at present; retry", kind, owner.id);
    gq::fail(gq::errors::embedding_damaged, "An embedding of {} {} is damaged on disk; set it again or remove it", kind,
             owner.id);
  };
}

}  // namespace waggle
