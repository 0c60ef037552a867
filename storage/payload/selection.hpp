#pragma once
// Evaluates a filter on a segment's columns, for all rows at once, as filter.cpp does for one row. Any thread.
#include "storage/payload/value_index.hpp"

namespace waggle {

struct column_matches {
  row_collector rows;
  bool exact = true;  ///< false: a superset of the matches
};

/// Among the rows from `first` to before `end`. Calls `work_limit::check`.
column_matches select_by_columns(column_store& columns, const filter_clauses& clauses, std::uint32_t first,
                                 std::uint32_t end, collecting missing);

/// Whether the filter only asks for listed values of one key, or for listed ids.
bool is_single_lookup(const filter_clauses& clauses);

}  // namespace waggle
