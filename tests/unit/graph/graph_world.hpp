#pragma once
// A tenant's graph on a real state machine, changed by Cypher.
#include "graph_query/statement.hpp"
#include "graph_query/store/entities.hpp"
#include "storage/graph/commit.hpp"
#include "storage/graph/loader.hpp"
#include "tests/unit/apply/machine_world.hpp"

namespace graph_test {

using namespace waggle;
using namespace apply_test;
namespace gq = graph_query;

inline constexpr commit_options test_options{1 << 20, {}};

inline graph_commit commit_of(const graph_version_ptr& base, const std::string& text) {
  static const gq::procedure_catalog procedures;
  std::shared_ptr after = gq::memory_graph::fork(base->data);
  const auto done =
      gq::statement(text, *after, procedures).run(*after, gq::value::map({}), {}, [](auto) { return true; });
  return make_commit(base, std::move(after), done.changes, test_options);
}

/// Every node, relationship and index, and the next ids.
inline std::vector<std::string> contents_of(const graph_version& version) {
  const auto& g = *version.data;
  std::vector<std::string> all{encode_graph_schema(g, *version.schema)};
  for (const auto kind : {gq::entity_kind::node, gq::entity_kind::relationship}) {
    all.push_back(std::to_string(g.next_id(kind)));
    g.scan(kind, [&](gq::entity_id id) {
      all.push_back(std::to_string(id) + gq::literal_text(g, gq::entity_value(g, kind, id)));
      return true;
    });
  }
  return all;
}

struct graph_world {
  graph_world() { id = machine.one(entry(who, {}, create_collection_op{graph_collection_config()})).collection->id; }

  log_entry entry_of(const graph_commit& commit) const {
    auto whole = entry(who, id, commit.ops.front());
    whole.parts.front().ops = commit.ops;
    whole.limits = limits;
    return whole;
  }
  write_outcome apply(const graph_commit& commit) {
    auto outcome = machine.one(entry_of(commit));
    if (outcome.code == ec::ok) version = commit.version;
    return outcome;
  }
  write_outcome run(const std::string& text) { return apply(commit_of(version, text)); }
  result<graph_version_ptr> load() { return load_graph(machine.kv(), context_mint::tenant(who)); }
  usage_mark usage() { return account(machine, who).now; }

  machine_world machine;
  tenant_id who = owner(1);
  collection_id id;
  quota_limits limits;
  graph_version_ptr version = empty_graph_version();
};

}  // namespace graph_test
