#pragma once
// The postings of a full-text index, with one field per property. Copies share their pages. Any threads may read and
// copy one that nobody changes.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "graph_query/store/graph.hpp"
#include "graph_query/store/persistent_map.hpp"
#include "graph_query/store/text_analyzers.hpp"

namespace waggle::graph_query {

/// Visits a property that is a string, or the strings of one that is a list.
void for_each_text(const value& property, function_ref<void(const std::string&)> visit);

class text_index {
 public:
  struct posting {
    std::uint32_t count = 0;
    /// Of the entity's field, in terms.
    std::uint32_t length = 0;
  };
  using posting_list = persistent_map<entity_id, posting>;
  struct field {
    persistent_map<std::string, posting_list, std::less<>, 31> terms;
    /// The entities that have a term in it.
    std::int64_t documents = 0;
    std::int64_t total_length = 0;
  };

  explicit text_index(std::size_t fields = 0) : fields_(fields) {}

  void update(const index_definition& index, const text_analyzers& analyzers, entity_id id, const entity_view& before,
              const entity_view& after);

  /// In the order of the definition's properties.
  const std::vector<field>& fields() const { return fields_; }
  std::size_t heap_bytes() const { return heap_bytes_; }

 private:
  class document;

  void add(field& to, entity_id id, const document& text);
  void remove(field& from, entity_id id, const document& text);

  std::vector<field> fields_;
  std::size_t heap_bytes_ = 0;
};

}  // namespace waggle::graph_query
