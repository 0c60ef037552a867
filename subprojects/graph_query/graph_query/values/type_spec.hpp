#pragma once
// The types that `IS ::` tests for and `valueType` names, such as LIST<INTEGER NOT NULL>. Pure; any thread.
#include <string>
#include <vector>

#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// A union of types. The default is NOTHING.
struct type_spec {
  /// With `types::list`, any list belongs to it.
  type_set simple = 0;
  bool has_null = false;
  /// The lists whose elements all have one of these.
  std::vector<type_spec> lists;

  bool contains(const value& v) const;
  bool contains(const type_spec& other) const;
  void add(type_spec other);
  /// In its normal form.
  std::string text() const;
};

/// The most precise one.
type_spec type_of(const value& v);

/// APOC's names, such as DATE_TIME and LIST OF FLOAT.
std::string apoc_name_of(value_type t);
std::string apoc_type_of(const value& v);

}  // namespace waggle::graph_query
