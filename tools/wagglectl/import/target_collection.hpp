#pragma once
// The collection that an import writes to: what it is, creating it, and whether the import would replace other points.
// One thread at a time.
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/wagglectl/api.hpp"
#include "tools/wagglectl/import/source_chain.hpp"

namespace waggle::ctl {

/// The provider of a collection that embeds nothing.
inline constexpr std::string_view no_provider = "none";

struct collection_facts {
  std::string created_at;  ///< tells it from a later one of the same name, which has the same id
  std::size_t dimension = 0;
  std::string metric;  ///< as --metric takes it
  std::uint64_t points = 0;
  bool has_named_vectors = false;
  bool hashes_words = false;  ///< its embedding provider is the built-in one, which is no model
  std::string embedding_provider, language;
  std::vector<named_vector_layout> named_vectors;
  bool embeds_texts = true;   ///< else they are stored without a vector
  std::string text_analysis;  ///< JSON
  weighted_fields text_fields;
  bool optional_vector = false;  ///< its points may lack the default vector
  bool has_ttl = false;

  bool has_model() const { return embeds_texts && !hashes_words; }
};

/// A `dimension` of 0 and empty texts leave the choice to the export or the node.
struct new_collection {
  std::size_t dimension = 0;
  std::string metric, embedding_provider, language;
  std::vector<named_vector_layout> named_vectors;  ///< they get the metric too
  weighted_fields text_fields;
  bool embeds_missing = false;  ///< the source has vectors, and the node is to embed the texts that lack one
};

/// The JSON of the `text_analysis` with which to create a collection, or "". `exported` is that of an export, or "".
std::string wanted_analysis(const std::string& language, const weighted_fields& fields,
                            const std::string& exported = {});

/// Of some records, those whose ids have points already.
struct id_overlap {
  std::size_t same = 0;  ///< the point has the record's text or vector
  std::size_t different = 0;
  std::size_t losing_fields = 0;               ///< of `same`: the point has payload fields that the record lacks
  std::string different_id;                    ///< the first
  std::vector<std::size_t> different_records;  ///< indexes into a compared batch
  std::string unchecked;                       ///< why the node did not tell, or ""
};

/// "dot" for the node's "dot_product", and so on.
std::string metric_option(std::string_view name);

class target_collection {
 public:
  target_collection(http_client client, std::string name) : api_(std::move(client)), name_(std::move(name)) {}

  /// None if it does not exist.
  outcome<std::optional<collection_facts>> find();
  /// An export declares the rest. `notes` gets what could not be as declared.
  outcome<collection_facts> create(const new_collection& wanted, const std::optional<exported_collection>& exported,
                                   std::vector<std::string>& notes);
  /// The provider that a new collection of texts gets, if that is a model; else "".
  std::string default_model();
  id_overlap compare(const std::vector<import_record>& records, bool by_direction);

 private:
  /// "" if the node does not tell.
  std::string default_provider();
  outcome<collection_facts> declare(const new_collection& wanted, const std::optional<exported_collection>& exported,
                                    std::string_view provider);
  outcome<collection_facts> create_as_exported(const new_collection& wanted, const exported_collection& exported,
                                               std::vector<std::string>& notes);

  node_api api_;
  std::string name_;
};

}  // namespace waggle::ctl
