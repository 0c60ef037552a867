#include <iterator>
#include <optional>
#include <utility>

#include "graph_query/limits.hpp"
#include "graph_query/store/index_options.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

template <class ParseItem>
auto parse_separated(cursor& in, const ParseItem& parse_item) {
  std::vector<decltype(parse_item(in))> items;
  do items.push_back(parse_item(in));
  while (in.accept(","));
  return items;
}

expression_ptr parse_after(cursor& in, std::string_view keyword) {
  return in.accept(keyword) ? parse_expression(in) : nullptr;
}

projection_item parse_projection_item(cursor& in) {
  const auto at = in.here();
  auto source = parse_expression(in);
  if (in.accept("AS")) return {source, in.take_variable(), true};
  // A variable names its column, and so does the subject of a map projection.
  const auto& named = source->kind == expression_kind::map_projection ? source->operand(0) : *source;
  const bool is_variable = named.kind == expression_kind::variable;
  return {source, {is_variable ? named.name.text : std::string(in.text_since(at)), at}, is_variable};
}

sort_item parse_sort_item(cursor& in) {
  sort_item item{parse_expression(in)};
  if (!in.accept("ASC") && !in.accept("ASCENDING")) item.descending = in.accept("DESC") || in.accept("DESCENDING");
  return item;
}

/// What follows the items of a projection.
projection_clause parse_order_and_slice(cursor& in, projection_clause p) {
  if (in.accept("ORDER")) {
    in.expect("BY");
    p.order = parse_separated(in, parse_sort_item);
  }
  p.skip = parse_after(in, in.sees("OFFSET") ? "OFFSET" : "SKIP");
  p.limit = parse_after(in, "LIMIT");
  if (!p.is_return) p.where = parse_after(in, "WHERE");
  return p;
}

projection_clause parse_projection(cursor& in, bool is_return) {
  projection_clause p{is_return};
  p.distinct = in.accept("DISTINCT");
  p.star = in.accept("*");
  if (!p.star || in.accept(",")) p.items = parse_separated(in, parse_projection_item);
  return parse_order_and_slice(in, std::move(p));
}

bool names_property(const expression& e) {
  return e.kind == expression_kind::property || e.kind == expression_kind::subscript;
}

expression_ptr parse_changed(cursor& in) {
  auto target = parse_postfix(in);
  const auto at = in.here();
  return in.sees("IS") ? make_expression(expression_kind::has_labels, at, {target, parse_labels(in)}) : target;
}

set_item parse_set_item(cursor& in) {
  const auto target = parse_changed(in);
  if (target->kind == expression_kind::has_labels)
    return {set_kind::add_labels, target->operands[0], nullptr, target->operands[1]};
  if (names_property(*target)) {
    in.expect("=");
    return {set_kind::property, target->operands[0], target, parse_expression(in)};
  }
  if (target->kind != expression_kind::variable)
    fail_at(target->at, errors::unexpected_syntax, "SET takes n.key = value, n = map, n += map or n:Label");
  const bool adds = in.accept("+=");
  if (!adds) in.expect("=");
  return {adds ? set_kind::add_properties : set_kind::replace_properties, target, nullptr, parse_expression(in)};
}

set_item parse_remove_item(cursor& in) {
  const auto target = parse_changed(in);
  if (names_property(*target)) return {set_kind::property, target->operands[0], target, make_literal({}, target->at)};
  if (target->kind != expression_kind::has_labels)
    fail_at(target->at, errors::unexpected_syntax,
            "REMOVE takes n.key or n:Label; DELETE removes nodes and relationships");
  return {set_kind::remove_labels, target->operands[0], nullptr, target->operands[1]};
}

merge_clause parse_merge(cursor& in) {
  merge_clause merge;
  merge.pattern.paths.push_back(parse_path(in));
  while (in.accept("ON")) {
    const bool on_create = in.accept("CREATE");
    if (!on_create && !in.accept("MATCH")) in.unexpected("CREATE or MATCH");
    in.expect("SET");
    for (auto& item : parse_separated(in, parse_set_item))
      (on_create ? merge.on_create : merge.on_match).push_back(std::move(item));
  }
  return merge;
}

unwind_clause parse_unwind(cursor& in) {
  auto list = parse_expression(in);
  in.expect("AS");
  return {std::move(list), in.take_variable()};
}

foreach_clause parse_foreach(cursor& in) {
  foreach_clause loop;
  in.expect("(");
  loop.element = in.take_variable();
  in.expect("IN");
  loop.list = parse_expression_before_bar(in);
  in.expect("|");
  loop.body = std::make_shared<query>(parse_query(in));
  in.expect(")");
  return loop;
}

yield_item parse_yield_item(cursor& in) {
  const auto field = in.take_variable();
  return {field.name, in.accept("AS") ? in.take_variable() : field};
}

void parse_yield(cursor& in, call_clause& call) {
  call.yields_all = in.accept("*");
  if (!call.yields_all) call.yields = parse_separated(in, parse_yield_item);
}

call_clause parse_procedure_call(cursor& in, bool optional) {
  call_clause call{.name = in.take_dotted_name("a procedure or '{'"), .optional = optional};
  call.has_parentheses = in.accept("(");
  if (call.has_parentheses) call.arguments = parse_expressions_until(in, ")");
  if (!in.accept("YIELD")) return call;
  parse_yield(in, call);
  if (call.yields_all && !in.sees(";") && in.peek().kind != lexeme_kind::end)
    in.unexpected("the end of the statement after YIELD *");
  call.where = parse_after(in, "WHERE");
  return call;
}

call_clause parse_show(cursor& in) {
  auto call = parse_shown(in);
  if (in.accept("YIELD")) parse_yield(in, call);
  call.where = parse_after(in, "WHERE");
  return call;
}

bool accept_batch_option(cursor& in, subquery_clause& call) {
  if (!call.batch_rows && in.accept("OF")) {
    call.batch_rows = parse_expression(in);
    if (!in.accept("ROW")) in.expect("ROWS");
  } else if (call.status.name.empty() && in.accept("REPORT STATUS AS")) {
    call.status = in.take_variable();
  } else if (in.accept("ON ERROR CONTINUE")) {
    call.on_error = after_failure::next_batch;
  } else if (in.accept("ON ERROR BREAK")) {
    call.on_error = after_failure::skip_the_rest;
  } else if (!in.accept("ON ERROR")) {
    return false;
  } else if (!in.accept("FAIL")) {
    in.unexpected("CONTINUE, BREAK or FAIL");
  }
  return true;
}

subquery_clause parse_subquery_call(cursor& in, bool optional) {
  constexpr std::int64_t default_batch_rows = 1000;
  subquery_clause call{optional};
  if (in.accept("(")) {
    call.imports.emplace();
    call.imports_all = in.accept("*");
    if (!call.imports_all && !in.sees(")"))
      call.imports = parse_separated(in, [](cursor& c) { return c.take_variable(); });
    in.expect(")");
  }
  in.expect("{");
  call.body = std::make_shared<query>(parse_query(in));
  in.expect("}");
  const auto at = in.here();
  if (!in.accept("IN")) return call;
  // Concurrent batches may run in any order, so one after the other serves them.
  if (!in.sees("TRANSACTIONS") && !in.sees("CONCURRENT")) {
    in.accept("-");
    if (in.sees("$") || in.peek().kind == lexeme_kind::number) parse_atom(in);
    if (!in.sees("CONCURRENT")) in.unexpected("TRANSACTIONS");
  }
  in.accept("CONCURRENT");
  in.expect("TRANSACTIONS");
  while (accept_batch_option(in, call)) {
  }
  if (!call.batch_rows) call.batch_rows = make_literal(value::integer(default_batch_rows), at);
  return call;
}

match_clause parse_match(cursor& in, bool optional) {
  auto match = parse_match_body(in);
  match.optional = optional;
  return match;
}

std::optional<clause> parse_clause(cursor& in) {
  const auto at = in.here();
  const auto found = [&](auto body) { return clause{at, std::move(body)}; };
  if (in.accept("MATCH")) return found(parse_match(in, false));
  if (in.accept("RETURN")) return found(parse_projection(in, true));
  if (in.accept("WITH")) return found(parse_projection(in, false));
  if (in.sees("ORDER") || in.sees("SKIP") || in.sees("OFFSET") || in.sees("LIMIT"))
    return found(parse_order_and_slice(in, {.star = true}));
  if (in.accept("UNWIND")) return found(parse_unwind(in));
  if (in.accept("FINISH")) return found(finish_clause{});
  if (in.accept("CREATE") || in.accept("INSERT")) return found(create_clause{parse_separated(in, parse_path)});
  if (in.accept("MERGE")) return found(parse_merge(in));
  if (in.accept("SET")) return found(set_clause{parse_separated(in, parse_set_item)});
  if (in.accept("REMOVE")) return found(set_clause{parse_separated(in, parse_remove_item)});
  if (in.accept("DELETE") || in.accept("NODETACH DELETE"))
    return found(delete_clause{false, parse_separated(in, parse_expression)});
  if (in.accept("DETACH DELETE")) return found(delete_clause{true, parse_separated(in, parse_expression)});
  if (in.accept("FOREACH")) return found(parse_foreach(in));
  if (in.accept("SHOW")) return found(parse_show(in));
  const bool optional = in.accept("OPTIONAL");
  if (in.accept("CALL"))
    return in.sees_name() ? found(parse_procedure_call(in, optional)) : found(parse_subquery_call(in, optional));
  if (!optional) return std::nullopt;
  in.expect("MATCH");
  return found(parse_match(in, true));
}

/// The YIELD of SHOW takes ORDER BY, SKIP and LIMIT, and needs no RETURN after them.
void complete_show(single_query& part) {
  const auto* slice = part.clauses.size() == 2 ? std::get_if<projection_clause>(&part.clauses[1].body) : nullptr;
  if (!slice || slice->is_return || !slice->items.empty()) return;
  const auto& show = std::get<call_clause>(part.clauses[0].body);
  projection_clause result{.is_return = true, .star = show.yields_all};
  for (const auto& item : show.yields) result.items.push_back({make_variable(item.column), item.column, true});
  part.clauses.push_back({part.clauses[1].at, std::move(result)});
}

single_query parse_single_query(cursor& in) {
  single_query part;
  parse_use(in);
  const bool is_show = in.sees("SHOW");
  // Scripts have thousands of CREATE clauses in a row. Those that cannot read the graph are one clause.
  bool can_extend = false;
  for (;;) {
    const auto subqueries_before = in.subquery_count;
    auto next = parse_clause(in);
    if (!next) break;
    auto* create = in.subquery_count == subqueries_before ? std::get_if<create_clause>(&next->body) : nullptr;
    if (create && can_extend) {
      std::ranges::move(create->paths, std::back_inserter(std::get<create_clause>(part.clauses.back().body).paths));
    } else {
      part.clauses.push_back(std::move(*next));
    }
    can_extend = create != nullptr;
  }
  if (part.clauses.empty()) in.unexpected("a clause such as MATCH, CREATE or RETURN");
  if (is_show) complete_show(part);
  return part;
}

}  // namespace

match_clause parse_match_body(cursor& in) {
  match_clause match{false, parse_separated(in, parse_path)};
  parse_hints(in);
  match.where = parse_after(in, "WHERE");
  return match;
}

query parse_query(cursor& in) {
  const cursor::level nested(in);
  query q;
  q.parts.push_back(parse_single_query(in));
  while (in.sees("UNION")) {
    const auto at = in.take().at;
    const bool all = in.accept("ALL");
    if (!all) in.accept("DISTINCT");
    if (q.parts.size() > 1 && all != q.keeps_duplicates)
      fail_at(at, errors::invalid_composition, "UNION and UNION ALL cannot be mixed; put one of them into CALL {{ }}");
    q.keeps_duplicates = all;
    q.parts.push_back(parse_single_query(in));
  }
  return q;
}

syntax_tree parse_statement(std::string_view text) {
  if (text.size() > limits::statement_bytes)
    fail_at(0, errors::too_complex, "A statement has at most {} bytes; pass data as parameters",
            limits::statement_bytes);
  cursor in(text);
  syntax_tree tree;
  parse_prefixes(in, tree);
  parse_use(in);
  if (sees_schema_command(in)) {
    const auto at = in.here();
    tree.root.parts.emplace_back().clauses.push_back({at, parse_schema_command(in)});
  } else {
    tree.root = parse_query(in);
  }
  const bool closed = in.accept(";");
  if (in.peek().kind != lexeme_kind::end)
    in.unexpected(closed ? "one statement only" : "a clause or the end of the statement");
  tree.symbol_count = in.symbol_count();
  return tree;
}

}  // namespace waggle::graph_query
