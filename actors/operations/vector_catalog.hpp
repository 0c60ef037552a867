#pragma once
// A collection's vectors under the names that the query model knows them by, the default vector among them. Pure; any
// thread.
#include "storage/json/vector_request.hpp"
#include "storage/log/collection_config.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/segment/row_source.hpp"

namespace waggle::ops {

struct vector_target {
  vector_space space;
  bool is_default = true;

  /// As `vector_query` wants it.
  const vector_space* named() const { return is_default ? nullptr : &space; }

  /// None if the point lacks it. Refers to `row`.
  std::optional<vector_view> of(const row_fields& row) const {
    if (!is_default) return row.vectors.find(space);
    if (row.vector.empty()) return std::nullopt;
    return vector_view{space.name, space.layout, row.vector, {}, row.inverse_norm != 0 ? &row.inverse_norm : nullptr};
  }
};

class vector_catalog {
 public:
  vector_catalog() = default;
  /// `default_name`: none if the default vector has been deleted.
  vector_catalog(const collection_config& config, const std::optional<std::string>& default_name) {
    const vector_layout layout{vector_kind::dense, config.measure, config.vectors.default_stored_as, config.dimension};
    if (config.dimension != 0 && default_name)
      all_.push_back({{*default_name, layout, config.hnsw, config.quantization}});
    for (const auto& space : config.vectors.named) all_.push_back({space, false});
  }

  const std::vector<vector_target>& all() const { return all_; }

  const vector_target* find(std::string_view name) const {
    const auto found = std::ranges::find(all_, name, [](const vector_target& one) { return one.space.name; });
    return found == all_.end() ? nullptr : &*found;
  }

  result<const vector_target*> require(std::string_view name, std::string_view field) const {
    if (const auto* found = find(name)) return found;
    std::vector<std::string_view> known;
    known.reserve(all_.size());
    for (const auto& one : all_) known.emplace_back(one.space.name);
    return rest::unknown_vector(field, name, known);
  }

  /// A query that names no vector means the default one, whatever that is called.
  result<const vector_target*> for_query(std::string_view name, std::string_view field) const {
    if (name.empty() && !all_.empty() && all_.front().is_default) return &all_.front();
    return require(name, field);
  }

 private:
  std::vector<vector_target> all_;
};

inline vector_catalog catalog_of(const collection_config& config, const collection_schema& schema) {
  return {config, schema.default_vector_deleted() ? std::nullopt : std::optional(schema.vector_name())};
}

}  // namespace waggle::ops
