#include "net/qdrant/members.hpp"

#include <string>
#include <vector>

#include "base/time_slice.hpp"
#include "net/rest/request_shape.hpp"

namespace waggle::qdrant {
namespace {

/// What the decoders read, and the tuning hints of Qdrant's clients. Each name is followed by a space.
std::string_view own_members(request_kind kind) {
  using enum request_kind;
  switch (kind) {
    case searches: return "searches on_error ";
    case search_params: return "hnsw_ef exact idf quantization indexed_only acorn max_sparse_dims ";
    case named_query:
      return "nearest mmr recommend discover context order_by fusion rrf dbsf formula defaults sample "
             "relevance_feedback indices values text image object model options ";
    case examples: return "positive negative strategy ";
    case lookup_from: return "collection vector ";
    case with_lookup: return "collection with_payload with_vector with_vectors ";
    case retrieve: return "ids with_payload with_vector with_vectors ";
    case scroll: return "filter limit offset order_by with_payload with_vector with_vectors ";
    case count: return "filter exact ";
    case facet: return "key filter limit exact ";
    case search:
      return "vector filter limit offset params score_threshold with_payload with_vector with_vectors using "
             "lookup_from prefetch group_by group_size with_lookup ";
    case recommend:
      return "positive negative strategy target context filter limit offset params score_threshold with_payload "
             "with_vector with_vectors using lookup_from prefetch group_by group_size with_lookup ";
    case query:
      return "query filter limit offset params score_threshold with_payload with_vector with_vectors using "
             "lookup_from prefetch group_by group_size with_lookup with_prefetch_scores ";
    case prefetch: return "query filter limit params score_threshold using lookup_from prefetch ";
    case matrix: return "sample limit filter using ";
    case bare: return "";
    case settings:
      return "vectors sparse_vectors shard_number sharding_method replication_factor write_consistency_factor "
             "hnsw_config quantization_config quantization strict_mode_config metadata params config "
             "optimizers_config optimizer_config wal_config on_disk_payload payload id_tracker rescoring_strategy "
             "read_fan_out_factor read_fan_out_delay_ms ";
    case vector_params:
      return "size distance datatype multivector_config hnsw_config quantization_config on_disk memory index modifier ";
    case hnsw:
      return "m ef_construct full_scan_threshold max_indexing_threads on_disk memory payload_m inline_storage "
             "indexing_algorithm indexing_effort ";
    case added_vector: return "dense sparse ";
    case payload_index: return "field_name field_schema ";
    case alias_changes: return "actions ";
    case new_alias: return "alias_name collection_name ";
    case recovery: return "location priority checksum api_key ";
    case write: return "operations ";
    case operation:
      return "upsert delete set_payload overwrite_payload delete_payload clear_payload update_vectors delete_vectors ";
    case upsert: return "points batch update_filter update_mode public_key ";
    case update_vectors: return "points update_filter ";
    case point: return "id vector payload ";
    case point_columns: return "ids vectors payloads ";
    case delete_points:
    case clear_payload: return "points filter ";
    case delete_vectors: return "vector points filter ";
    case set_payload: return "payload key points filter ";
    case overwrite_payload: return "payload points filter ";
    case delete_payload: return "keys points filter ";
  }
  return "";
}

/// Takes the first name off `names`.
std::string_view next_name(std::string_view& names) {
  const auto name = names.substr(0, names.find(' '));
  names.remove_prefix(name.size() + 1);
  return name;
}

bool is_member(std::string_view name, std::string_view names) {
  while (!names.empty())
    if (next_name(names) == name) return true;
  return false;
}

failure unknown_member(std::string_view name, std::string_view names) {
  if (name == "shard_key")
    return unsupported(name, "shard keys are not supported; store the key in the payload and use `filter`");
  if (name == "init_from") return unsupported(name, "is not supported; create the collection, then upsert the points");
  std::vector<std::string_view> known;
  while (!names.empty()) known.push_back(next_name(names));
  return rest::unknown_name(name, name, known);
}

}  // namespace

failure unsupported(std::string_view member, std::string_view reason) {
  auto refused = failure::validation(member, reason);
  refused.code = ec::not_implemented;
  return refused;
}

failure unprocessable(std::string_view member, std::string_view reason) {
  auto refused = failure::validation(member, reason, failure_reason::unprocessable);
  refused.message = std::string(unprocessable_words) + "[" + refused.message + "]";
  return refused;
}

result<void> check_members(const json_value& object, request_kind kind) {
  if (!object.is_object()) return {};
  // Vectorizer's clients put these options of the URL into the body.
  constexpr std::string_view options = "wait timeout ordering ";
  const auto names = own_members(kind);
  for (const auto member : object.as_object()) {
    if (is_member(member.key, names)) continue;
    end_slice_if_over();
    if (!member.value.is_null() && !is_member(member.key, options)) return unknown_member(member.key, names);
  }
  return {};
}

}  // namespace waggle::qdrant
