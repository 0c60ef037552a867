#include "graph_query/values/type_spec.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {

bool type_spec::contains(const value& v) const {
  budget::spend();
  if (v.is_null()) return has_null;
  if (v.is_in(simple)) return true;
  if (v.is(value_type::bytes)) return contains(type_of(v));
  return v.is(value_type::list) && std::ranges::any_of(lists, [&](const type_spec& elements) {
           return std::ranges::all_of(v.as_list(), [&](const value& item) { return elements.contains(item); });
         });
}

bool type_spec::contains(const type_spec& other) const {
  budget::spend();
  const auto has_lists_of = [&](const type_spec& wanted) {
    return (simple & types::list) != 0 ||
           std::ranges::any_of(lists, [&](const type_spec& elements) { return elements.contains(wanted); });
  };
  return (other.simple & ~simple) == 0 && (has_null || !other.has_null) &&
         std::ranges::all_of(other.lists, has_lists_of);
}

void type_spec::add(type_spec other) {
  simple |= other.simple;
  has_null = has_null || other.has_null;
  for (auto& added : other.lists) {
    if (std::ranges::any_of(lists, [&](const type_spec& known) { return known.contains(added); })) continue;
    std::erase_if(lists, [&](const type_spec& known) { return added.contains(known); });
    lists.push_back(std::move(added));
  }
}

std::string type_spec::text() const {
  using enum value_type;
  constexpr std::array in_order{boolean,  string,   integer, floating, date,         local_time, time, local_datetime,
                                datetime, duration, point,   node,     relationship, map,        list, path};
  const std::string_view suffix = has_null ? "" : " NOT NULL";
  if (simple == types::any) return "ANY" + std::string(suffix);
  auto sorted = lists;
  std::ranges::stable_sort(sorted, {}, [&](const type_spec& elements) {
    return std::ranges::find_if(in_order, [&](value_type t) { return (elements.simple & only(t)) != 0; });
  });
  std::string out;
  const auto append = [&](std::string_view name) {
    budget::spend_on_bytes(name.size());
    out.append(out.empty() ? "" : " | ").append(name).append(suffix);
  };
  for (const auto t : in_order) {
    if ((simple & only(t)) != 0) {
      append(t == list ? "LIST<ANY>" : name_of(t));
    } else if (t == list) {
      for (const auto& elements : sorted) append("LIST<" + elements.text() + ">");
    }
  }
  if (out.empty()) return has_null ? "NULL" : "NOTHING";
  return out;
}

std::string apoc_name_of(value_type t) {
  switch (t) {
    case value_type::local_time: return "LOCAL_TIME";
    case value_type::time: return "TIME";
    case value_type::local_datetime: return "LOCAL_DATE_TIME";
    case value_type::datetime: return "DATE_TIME";
    case value_type::bytes: return "LIST";
    default: return std::string(name_of(t));
  }
}

std::string apoc_type_of(const value& v) {
  if (!v.is(value_type::list)) return apoc_name_of(v.type());
  const auto& items = v.as_list();
  const bool are_alike =
      !items.empty() && std::ranges::all_of(items, [&](const value& item) { return item.is(items[0].type()); });
  return "LIST OF " + (are_alike ? apoc_name_of(items[0].type()) : "ANY");
}

type_spec type_of(const value& v) {
  budget::spend();
  if (v.is(value_type::bytes)) return {.lists = {{types::integer}}};
  if (!v.is(value_type::list)) return {only(v.type()), v.is_null()};
  type_spec elements;
  for (const auto& item : v.as_list()) elements.add(type_of(item));
  return {.lists = {std::move(elements)}};
}

}  // namespace waggle::graph_query
