#include "net/rest/member_names.hpp"

#include <algorithm>
#include <cctype>
#include <unordered_map>

namespace waggle::rest {
namespace {

// An object that declares one name of a row accepts the others for it, so a row that any route implements holds only
// names of the same type and unit.
std::vector<member_meaning> all_meanings() {
  // clang-format off
  return {
      // Whether anything is written.
      {{"dry_run", "dry", "preview", "simulate", "validate_only", "what_if"}, "WDCTOi", "nothing was changed. DELETE /collections/cleanup takes it in the URL, and other routes with a dry run at the top of the body"},
      {{"if_version", "expected_version"}, "WDi", "only the update of a point can depend on its version"},
      {{"overwrite", "upsert"}, "Wi", "a write replaces the point with the same id", true},
      {{"if_not_exists", "insert_only", "skip_existing", "on_conflict", "update_mode"}, "WDi", "a write replaces the point with the same id"},
      {{"if_empty", "only_empty"}, "C", "DELETE /collections/cleanup deletes only empty collections"},
      {{"atomic"}, "WD", "batch routes take it as config.atomic"},
      {{"keep_source"}, "DO", "copy instead of moving"},
      {{"delete_source"}, "W", "use the move route"},
      // Which data is meant.
      {{"filter", "filters", "where", "query_filter", "metadata_filter", "payload_filter", "pre_filter", "filter_by", "expr"}, "RWDCi",
       "filter belongs in the body of a search, delete_by_filter or bulk_update_metadata, or in each query of a batch"},
      {{"must", "must_not", "should", "where_document", "post_filter", "update_filter"}, "RWD", "put conditions into filter"},
      {{"ids", "vector_ids", "point_ids"}, "RWDC", "use a route that takes ids, or has_id in filter"},
      {{"exclude", "except", "exclude_ids", "exclude_collections"}, "RWDCO", "name what to include, or use must_not in filter"},
      {{"collection", "collection_name"}, ""},
      {{"collections", "collection_names", "include_collections"}, "RWDCTO", "this operation takes no list of collections (an API key takes scopes)"},
      {{"tenants", "tenant_ids"}, "O", "this operation takes no list of tenants"},
      {{"namespace", "partition", "partition_name", "partition_names", "shard_key"}, "RWDCi", "use a collection, or a payload field and filter"},
      {{"using", "vector_name"}, "RWD", "only search, hybrid search and each query of a batch take it, beside a vector; a write takes named_vectors"},
      {{"sparse_using"}, "R", "only hybrid search takes it; other searches take using"},
      // Which results are returned.
      {{"limit", "max_results", "max_total_results", "final_k", "k", "top_k", "top", "top_n", "n_results", "num_results", "page_size", "per_page"}, "RWD",
       "only the body of a search, each query of a batch and paged lists take a limit"},
      {{"offset", "skip"}, "RWD", "only the body of a paged search, each query of a batch and paged lists take an offset"},
      {{"cursor", "next_cursor", "page_token"}, "R", "use offset where the route has it"},
      {{"page", "after", "search_after"}, "R", "use offset or cursor where the route has them"},
      {{"from"}, "R", "use offset where the route has it"},
      {{"start"}, "R", "use offset where the route has it"},
      {{"size"}, "R", "use limit"},
      {{"threshold", "similarity_threshold", "score_threshold", "min_score", "min_similarity"}, "RWD", "only the body of a search and each query of a batch take a threshold"},
      {{"max_distance", "distance_threshold", "radius", "certainty"}, "R", "use threshold, the lowest score to return"},
      {{"order_by", "sort", "sort_by", "prefetch"}, "R", "use the query routes under /qdrant"},
      {{"group_by"}, "R", "use POST /collections/{name}/query"},
      {{"cross_encoder_reranking", "rerank", "reranker"}, "R", "only the vector, text and hybrid search of one collection take rerank"},
      {{"keyword_only"}, "R", "only the text search of one collection takes it"},
      {{"exact"}, "R", "a REST search takes it as params.exact"},
      {{"params", "search_params"}, ""},
      {{"alpha"}, "R", "use hybrid search"},
      {{"dense_weight", "sparse_weight", "vector_weight", "text_weight", "semantic_ratio", "weights"}, "R", "hybrid search takes alpha, the weight of the vector"},
      {{"algorithm", "fusion"}, ""},
      {{"mmr_enabled", "mmr"}, "R", "use POST /intelligent_search"},
      {{"context_filters"}, "R", "use filter"},
      {{"include_vectors", "include_vector", "with_vector", "with_vectors", "include_values"}, ""},
      // What is stored or compared.
      {{"vector", "embedding", "query_vector", "query_embedding"}, "RWi", "this operation takes no vector; use one that does"},
      {{"sparse", "query_sparse", "sparse_vector", "sparse_values"}, "RWi", "only inserted vectors and hybrid search take a sparse vector"},
      {{"text", "content", "document", "page_content"}, "i", "give the text once; beside a vector it belongs in payload.content"},
      {{"payload", "metadata", "meta", "properties"}, "Wi", "give each point its own payload; bulk_update_metadata takes patch"},
      {{"payloads", "metadatas", "documents", "embeddings"}, "W", "give each point its own payload and vector"},
      {{"patch"}, "Wi", "bulk_update_metadata merges payloads"},
      {{"merge"}, "Wi", "bulk_update_metadata merges payloads"},
      {{"expires_at"}, "WCTOi", "an inserted point takes expires_at, a stored one has the expiry route, and an API key takes expires_in"},
      {{"ttl_secs", "ttl_seconds", "expires_in", "ttl"}, "WCTOi", "use expires_at on an inserted point, or POST /collections/{name}/ttl"},
      {{"chunk_size"}, "W", "only inserts of texts take it"},
      {{"chunk_overlap"}, "W", "only inserts of texts take it"},
      {{"auto_chunk"}, "W", "only inserts of texts take it", true},
      {{"public_key"}, "Wi", "client-side payload encryption is not available"},
      {{"embedding_provider", "model", "embedding_model", "provider"}, "RWC", "the top-level embedding_provider at creation sets a collection's model"},
      {{"prefix"}, "RDC"},
      {{"max_length"}, "RDC"},
      // Collections.
      {{"dimension", "dimensions", "dim", "dims", "vector_size", "vector_dimension", "embedding_dim", "embedding_dimension"}, "C", "the dimension is set at creation"},
      {{"metric", "similarity_metric", "distance", "metric_type", "distance_metric", "similarity", "space"}, "C", "the metric is set at creation"},
      {{"vectors", "vectors_config"}, "C", "give dimension and metric at the top level, or use Qdrant's API under /qdrant"},
      {{"multivector_config", "schema", "fields"}, "C", "a collection has one dense vector, given by dimension and metric"},
      {{"write_consistency_factor"}, "C", "set it at the top level of POST /collections"},
      {{"text_analysis"}, "C", "set it at the top level of POST /collections, or with the reindex route"},
      {{"language"}, "C", "it belongs in text_analysis"},
      {{"rename", "target_collection"}, "C", "this operation acts on the collection that it names"},
      {{"new_name", "new_collection_name"}, "C", "this operation acts on the collection that it names; only a rename takes a new name"},
      {{"destination"}, "C", "this operation acts on the collection that it names"},
      // Access and quotas.
      {{"read_only"}, "TO", "use permissions or roles"},
      {{"allowlist", "whitelist", "allow", "allowed_ips"}, "TO", "use the tenant's ip_lists"},
      {{"blocklist", "blacklist", "denylist", "deny"}, "TO", "use the tenant's ip_lists"},
      {{"allowed_functions", "functions"}, "T"},
      {{"rate_limits"}, "T", "a key's rate limits are set when it is created"},
      {{"requests_per_day", "per_day"}, "T", "a key takes requests_per_minute and requests_per_hour"},
      {{"vector_count", "max_vectors"}, ""},
      {{"collection_count", "max_collections"}, ""},
      {{"storage_bytes", "max_storage_bytes"}, ""},
  };
  // clang-format on
}

}  // namespace

std::string fold_member_name(std::string_view name) {
  std::string folded;
  for (const char c : name)
    if (c != '_' && c != '-') folded += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return folded;
}

const member_meaning* meaning_of(const std::string& folded_name) {
  static const auto meanings = all_meanings();
  static const auto by_name = [] {
    std::unordered_map<std::string, const member_meaning*> index;
    for (const auto& meaning : meanings)
      for (const auto name : meaning.names) index.emplace(fold_member_name(name), &meaning);
    return index;
  }();
  const auto found = by_name.find(folded_name);
  return found == by_name.end() ? nullptr : found->second;
}

bool within_one_edit(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty() && a.front() == b.front()) {
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  while (!a.empty() && !b.empty() && a.back() == b.back()) {
    a.remove_suffix(1);
    b.remove_suffix(1);
  }
  if (a.size() == 2 && b.size() == 2) return a[0] == b[1] && a[1] == b[0];
  return std::max(a.size(), b.size()) <= 1;
}

}  // namespace waggle::rest
