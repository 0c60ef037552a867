// POST /knn_traverse: a vector search, the expansion of its hits, and a filter, as three reading statements on one
// version of the graph.
#include <algorithm>
#include <chrono>

#include "actors/cypher/execution.hpp"
#include "actors/cypher/vector_candidates.hpp"
#include "graph_query/values/printing.hpp"
#include "net/graph/entity_request.hpp"
#include "net/graph/handlers.hpp"
#include "net/graph/json_values.hpp"

namespace waggle::graph_front {
namespace {

/// The members `expand`, `where`, `return` and `order_by` are Cypher. Whatever they turn a statement into, it is
/// authorized by what it compiles to.
struct traversal {
  std::string label;
  gq::value vector;
  std::int64_t k = 0, limit = 0;
  std::vector<std::string> expand, returned, order_by;
  std::string where;
  gq::value_map parameters;
};

result<traversal> read_traversal(rest::json_members json, std::uint64_t k_max) {
  rest::decoder body(json);
  traversal out;
  out.label = body.text({"label"});
  body.floats({"vector"});
  out.vector = value_of(body.member({"vector"}));
  if (!body.member({"k"}).present()) body.refuse("k", "is required");
  out.k = static_cast<std::int64_t>(body.integer({"k"}, 1, 1, k_max));
  out.limit = static_cast<std::int64_t>(body.integer({"limit"}, 100, 1, INT64_MAX));
  out.expand = read_names(body, "expand");
  out.returned = read_names(body, "return");
  out.order_by = read_names(body, "order_by");
  out.where = body.optional_text({"where"}).value_or("");
  if (const auto given = value_of(body.object({"params", "parameters"})); given.is(gq::value_type::map))
    out.parameters = given.as_map();
  if (body.failed()) return body.fault();
  return out;
}

result<void> check_vector_index(const gq::graph& g, const traversal& wanted) {
  std::uint32_t dimensions = 0;
  for (const auto* index : g.indexes()) {
    if (index->kind != gq::index_kind::vector || index->entities != gq::entity_kind::node ||
        g.token_name(index->label) != wanted.label)
      continue;
    dimensions = index->dimensions;
    if (dimensions == 0 || dimensions == wanted.vector.as_list().size()) return {};
  }
  if (dimensions == 0) return failure(ec::index_not_found, "The label '" + wanted.label + "' has no vector index");
  failure why(ec::dimension_mismatch, "The vector's dimension differs from that of the index");
  json_writer(why.details)
      .begin_object()
      .member("expected", dimensions)
      .member("actual", wanted.vector.as_list().size())
      .end_object();
  return why;
}

std::string expansion_text(const traversal& wanted) {
  std::string text = "UNWIND $__rows AS __row WITH __row[0] AS n, __row[1] AS score\n";
  int types = 0;
  for (const auto& step : wanted.expand) {
    text += "OPTIONAL MATCH ";
    if (step.find('(') != std::string::npos) {
      text += step + "\n";
      continue;
    }
    ++types;
    text += "(n)-[:" + gq::quoted_name(step) + "]->(m" + (types > 1 ? std::to_string(types) : "") + ")\n";
  }
  return text + "RETURN *";
}

std::string filter_text(const traversal& wanted, const std::vector<std::string>& variables) {
  std::string text = "UNWIND $__rows AS __row WITH ";
  std::string items = "n AS node, score";
  for (std::size_t i = 0; i < variables.size(); ++i) {
    const auto name = gq::quoted_name(variables[i]);
    text += (i == 0 ? "__row[" : ", __row[") + std::to_string(i) + "] AS " + name;
    if (wanted.returned.empty() && name != "n" && name != "score") items += ", " + name;
  }
  if (!wanted.where.empty()) text += "\nWHERE " + wanted.where;
  for (const auto& item : wanted.returned)
    if (item != "score" && item != "node") items += ",\n" + item;
  text += "\nRETURN " + items + "\nORDER BY ";
  for (const auto& key : wanted.order_by) text += key + "\n, ";
  return text + "score DESC LIMIT " + std::to_string(wanted.limit);
}

class stage_runner {
 public:
  stage_runner(const ops::graph_session& session, const gq::procedure_catalog& procedures, gq::graph& g,
               gq::candidate_source nearest)
      : session_(session), procedures_(procedures), g_(g), nearest_(std::move(nearest)) {}

  /// `input` becomes the parameter `__rows`. To read more than is connected to it, the statement needs `may_scan`.
  result<stage> run(const std::string& text, gq::value_map parameters, const gq::value& input,
                    const result<void>& may_scan) const {
    const auto began = std::chrono::steady_clock::now();
    const auto compiled = session_.guarded(text, ops::query_phase::compile, [&]() -> result<graph_plan_ptr> {
      return std::make_shared<const graph_plan>(text, g_, nullptr, procedures_, session_.limits());
    });
    if (!compiled) return compiled.error();
    const auto& statement = (*compiled)->compiled;
    if (ops::changes_graph(statement.access())) return failure::validation("body", "must not change the graph");
    if (statement.access().unanchored && !may_scan) return may_scan.error();
    return session_.guarded(text, ops::query_phase::runtime, [&]() -> result<stage> {
      parameters.emplace_back("__rows", input);
      gq::value_list rows;
      const auto take_row = [&rows](std::span<const gq::value> row) {
        rows.push_back(gq::value::list({row.begin(), row.end()}));
        return true;
      };
      const auto now = ops::now_ns();
      statement.run(g_, gq::value::map(std::move(parameters)), {session_.limits(), now, now, {}, nearest_}, take_row);
      const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
      return stage{statement.columns(), gq::value::list(std::move(rows)), took.count()};
    });
  }

 private:
  const ops::graph_session& session_;
  const gq::procedure_catalog& procedures_;
  gq::graph& g_;
  gq::candidate_source nearest_;
};

std::string traversal_body(const gq::graph& g, const stage& hits, const stage& expanded, const stage& filtered) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("results").begin_array();
  for (const auto& row : filtered.rows.as_list()) {
    w.begin_object();
    for (std::size_t i = 0; i < filtered.columns.size(); ++i) {
      write_value(w.key(filtered.columns[i]), g, row.as_list()[i]);
      gq::budget::require(out.size());
    }
    w.end_object();
  }
  w.end_array().key("nodes").begin_array();
  for (const auto& hit : hits.rows.as_list()) {
    write_properties(w.begin_object().member("id", hit.as_list()[0].id()).key("properties"), g, hit.as_list()[0]);
    w.member("score", hit.as_list()[1].as_number()).end_object();
    gq::budget::require(out.size());
  }
  w.end_array().member("result_count", filtered.rows.as_list().size());
  w.member("execution_time_ms", hits.ms + expanded.ms + filtered.ms).member("knn_time_ms", hits.ms);
  w.member("expand_time_ms", expanded.ms).member("filter_time_ms", filtered.ms).end_object();
  return out;
}

result<void> authorize_scan(const graph_context& c) {
  const auto allowed = c.checks.authorize(*c.who, 'R', "execute_cypher");
  if (allowed) return {};
  auto why = allowed.error();
  why.message =
      "A pattern that does not start at a hit, or a procedure call, needs the function execute_cypher; connect each "
      "pattern to n";
  return why;
}

result<std::string> traverse(const stage_runner& stages, const gq::graph& g, const traversal& wanted,
                             const result<void>& may_scan, traversal_encoder encode) {
  if (const auto indexed = check_vector_index(g, wanted); !indexed) return indexed.error();
  gq::value_map query{
      {"label", gq::value::string(wanted.label)}, {"vector", wanted.vector}, {"k", gq::value::integer(wanted.k)}};
  const auto hits =
      stages.run("CALL vector.knn($label, $vector, $k) YIELD node, score RETURN node, score", std::move(query), {}, {});
  if (!hits) return hits.error();
  const auto expanded = stages.run(expansion_text(wanted), wanted.parameters, hits->rows, may_scan);
  if (!expanded) return expanded.error();
  const auto filtered = stages.run(filter_text(wanted, expanded->columns), wanted.parameters, expanded->rows, may_scan);
  if (!filtered) return filtered.error();
  return encode(g, *hits, *expanded, *filtered);
}

}  // namespace

answer knn_traverse(graph_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  auto running = respond_with(run_traversal(c, body->root(), traversal_body));
  co_return co_await std::move(running);
}

ops::reply<std::string> run_traversal(graph_context& c, rest::json_members members, traversal_encoder encode) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  const auto version = co_await session->committed();
  if (!version) co_return version.error();
  const auto indexes = co_await ops::open_vector_indexes(*session, **version);
  if (!indexes) co_return indexes.error();
  const auto may_scan = authorize_scan(c);
  const auto work = [&]() -> result<std::string> {
    const auto wanted = read_traversal(members, c.config.limits.search_limit_max);
    if (!wanted) return wanted.error();
    const auto g = gq::memory_graph::fork((*version)->data);
    auto nearest = indexes->candidates_for(*(*version)->data);
    return traverse(stage_runner(*session, c.procedures, *g, std::move(nearest)), *g, *wanted, may_scan, encode);
  };
  auto response = co_await session->compute({}, ops::query_phase::runtime, work);
  if (!response) co_return response.error();
  c.scope.saw_results(0, 0);
  co_return response;
}

}  // namespace waggle::graph_front
