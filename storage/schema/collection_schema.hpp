#pragma once
// What a collection's notes mean for requests and shards (ADR 0107). `collection_reader::schema` parses it once per
// change of the catalog. It holds no metadata. Immutable; any thread.
#include <array>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/embedding_roles.hpp"
#include "storage/payload/declared_index.hpp"
#include "storage/payload/filter_context.hpp"
#include "storage/schema/strict_limits.hpp"
#include "storage/text/analysis.hpp"

namespace waggle {

/// Where a collection's default vectors come from (ADR 0117).
enum class vector_origin : std::uint8_t {
  automatic,  ///< it has no model, and its first vectors decide
  model,
  word_hashes,  ///< of the provider `bm25`
  client,
  none,  ///< it has no default vector
};
inline constexpr std::array<std::string_view, 5> vector_origin_names{"automatic", "model", "word_hashes", "client",
                                                                     "none"};
constexpr std::string_view name_of(vector_origin source) {
  return vector_origin_names[static_cast<std::size_t>(source)];
}

class collection_schema {
 public:
  /// Notes can come from an uploaded backup, which nothing has validated: what is malformed gets its default.
  explicit collection_schema(std::string_view notes = {});

  /// Of the default vector; "" if it has none.
  const std::string& vector_name() const { return native_.vector_name; }
  /// Its dimension then stays in the configuration.
  bool default_vector_deleted() const { return vector_deleted_; }
  /// Of its provider when it was created; "" if that is not known.
  const std::string& embedding_model() const { return embedding_model_; }
  const embedding_roles& roles() const { return roles_; }
  /// It has had a document that waited for the model, so it may have staged chunks.
  bool stages_documents() const { return stages_documents_; }
  /// `word_hashes`, `client` or `automatic`. The others follow from the configuration.
  vector_origin noted_source() const { return noted_source_; }
  /// It is being filled to replace another collection (ADR 0118).
  bool is_replacement() const { return is_replacement_; }
  /// It has asked to keep its vectors and payloads on disk.
  bool on_disk() const { return on_disk_; }
  const text_analysis& analysis() const { return analysis_; }
  /// The settings of `analysis` as JSON, with every member.
  const std::string& analysis_settings() const { return analysis_settings_; }

  const filter_context& filters(filter_dialect dialect = filter_dialect::native) const;
  const std::vector<declared_index>& declared_indexes() const { return declared_; }
  /// Null unless strict mode is enabled.
  const strict_limits* strict() const { return strict_.get(); }

  /// False if it takes several times the memory of the largest notes, as thousands of indexes do.
  bool is_compact() const;

 private:
  filter_context native_, qdrant_;
  std::vector<declared_index> declared_;
  bool vector_deleted_ = false, stages_documents_ = false, is_replacement_ = false, on_disk_ = false;
  vector_origin noted_source_ = vector_origin::automatic;
  embedding_roles roles_;
  std::string embedding_model_, analysis_settings_;
  text_analysis analysis_;
  std::shared_ptr<const strict_limits> strict_;
};

}  // namespace waggle
