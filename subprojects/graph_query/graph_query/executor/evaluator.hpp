#pragma once
// Evaluates bound expressions on the current row. The thread of the run.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "graph_query/executor/context.hpp"

namespace waggle::graph_query {

value evaluate(const expression& e, context& c);
/// Without a copy of a variable or a property, so it is valid until the row or the graph changes. Anything else is put
/// into `result`.
const value& evaluate_in_place(const expression& e, context& c, value& result);
[[noreturn]] void refuse_type(type_set expected, std::string_view user, const expression& e, const value& given);
/// Fails unless the result is null or has one of the types. `user` names what needs it, for the message.
value evaluate_as(type_set expected, std::string_view user, const expression& e, context& c);
/// Whether a condition is true, and not false or null.
bool holds(const expression& condition, context& c);
/// The argument of SKIP, LIMIT or IN TRANSACTIONS.
std::uint64_t evaluate_row_count(const expression& e, context& c);
/// The names in a list of labels, such as `:A:$(name)`.
std::vector<std::string> label_names(const expression& labels, context& c);

}  // namespace waggle::graph_query
