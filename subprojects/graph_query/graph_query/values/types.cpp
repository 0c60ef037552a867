#include "graph_query/values/types.hpp"

#include <array>

namespace waggle::graph_query {
namespace {

constexpr std::array<std::string_view, 19> type_names = {
    "NULL",           "BOOLEAN",  "INTEGER", "FLOAT", "NODE",       "RELATIONSHIP", "STRING",
    "LIST",           "MAP",      "PATH",    "DATE",  "LOCAL TIME", "ZONED TIME",   "LOCAL DATETIME",
    "ZONED DATETIME", "DURATION", "POINT",   "BYTES", "LIST"};

}  // namespace

std::string_view name_of(value_type t) { return type_names.at(static_cast<std::size_t>(t)); }

std::string names_of(type_set set) {
  std::string names;
  for (std::size_t i = 1; i < type_names.size(); ++i) {
    const auto bit = only(static_cast<value_type>(i));
    if ((set & bit) == 0) continue;
    set &= ~bit;
    if (!names.empty()) names += set == 0 ? " or " : ", ";
    names += type_names[i];
  }
  return names.empty() ? "NULL" : names;
}

}  // namespace waggle::graph_query
