#pragma once
// The filter language of every surface (contract qdrant.md §5): parsed once per request, asked once per row.
// README.md beside this file has the decided semantics. A filter is immutable and cheap to copy; any thread may ask one
// filter at the same time as others do.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/json.hpp"
#include "storage/payload/filter_context.hpp"
#include "storage/payload/tokenizer.hpp"
#include "storage/point_vectors.hpp"

namespace waggle {

struct bound_filter;
struct filter_clauses;

class filter {
 public:
  /// Matches all.
  filter() = default;

  /// An absent or null `json` and {} match all. Errors are VALIDATION_ERROR with details{field,reason}, `field` being
  /// the place, e.g. "filter.must[0].range.gt". `tokens` must not be null. `vector_name` is the collection's default vector
  /// as has_vector asks for it; "" is Qdrant's name for the unnamed vector.
  static result<filter> parse(const json_value& json, tokenizer tokens, std::string_view vector_name = {});
  /// The same in the context's dialect. The filter does not refer to the context afterwards.
  static result<filter> parse(const json_value& json, const filter_context& context);

  /// What it was read from, for another node; "" when it matches all. `of_text` reads it again.
  std::string_view text() const;
  static result<filter> of_text(std::string_view text, tokenizer tokens, analyzer_factory analyzers);
  /// Its conditions alone.
  std::string_view json() const;
  /// What its conditions need of the context that they were bound in. As long as the filter.
  const filter_context& context() const;
  /// For a filter that was parsed before its collection was known: the same with this name of the default vector.
  filter for_vector(std::string_view name) const;

  /// True when the filter has no condition that could refuse a point.
  bool matches_all() const { return bound_ == nullptr; }

  /// `payload` is a compact JSON object or "". `padded` promises json_parser::padding readable bytes after it, so that
  /// it is parsed in place. A row that is not valid JSON does not match.
  bool matches(std::string_view id, std::string_view payload, bool padded, const point_vectors& vectors = {}) const;

  /// When some has_id in `must` bounds the matches: its ids, of which `matches` must still be asked. Otherwise null.
  const std::vector<std::string>* has_id_bound() const;
  /// Null when it matches all. As long as the filter.
  const filter_clauses* clauses() const;

 private:
  friend class filter_binder;
  std::shared_ptr<const bound_filter> bound_;  ///< null = matches all
};

}  // namespace waggle
