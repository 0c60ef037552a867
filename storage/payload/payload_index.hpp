#pragma once
// The declarations of a collection's payload indexes. Immutable once shared; any thread.
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage/payload/index_types.hpp"
#include "storage/payload/path.hpp"
#include "storage/payload/tokenizer.hpp"

namespace waggle {

/// `schema` is the name of a type, or an object with one.
index_type index_type_of(const json_value& schema);

struct payload_index {
  payload_path path;
  std::string key;
  std::string schema;  ///< JSON, as declared
  index_type type = index_type::none;
  tokenizer tokens = nullptr;        ///< of a text or uuid index
  bool lookup = true, range = true;  ///< of an integer index
  bool prefix = false, phrase_matching = false, is_tenant = false;

  /// Whether Qdrant would answer that from such an index.
  bool serves(index_use use) const;
};
using payload_index_ptr = std::shared_ptr<const payload_index>;

/// From `{key: schema}`, in that order, without invalid keys. A text index gets `words` if `analyzers` is null or
/// rejects its options, which release 0.1.0 stored unchecked.
std::vector<payload_index_ptr> read_payload_indexes(const json_value& schemas, const tokenizer& words,
                                                    analyzer_factory analyzers);

/// Indexes by path. Of several spellings of one path, the first counts.
class index_set {
 public:
  index_set() = default;
  explicit index_set(std::vector<payload_index_ptr> indexes);

  void insert(const payload_index_ptr& index);
  /// Null if the path has none.
  const payload_index_ptr& find(const payload_path& path) const;
  std::span<const payload_index_ptr> all() const { return sorted_; }

 private:
  std::vector<payload_index_ptr> sorted_;
};

}  // namespace waggle
