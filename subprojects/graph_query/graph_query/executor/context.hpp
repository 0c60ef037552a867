#pragma once
// The state of one run of a statement. One thread.
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "graph_query/executor/list_lookup.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/statement.hpp"
#include "graph_query/store/writer.hpp"
#include "graph_query/syntax/expression.hpp"

namespace waggle::graph_query {

class profiler;

struct context {
  const graph& data;
  environment env;
  graph_writer writer;
  const batch_transactions& batches;
  const candidate_source& nearest;
  const procedure_catalog& procedures;
  /// The current row. Operators change their own slots in place and pass control on.
  value_list row;
  value_list parameters;
  /// By a symbol's index; `no_token` until it is found.
  std::vector<token> tokens;
  /// By slot: what operators have read of the entities in it.
  std::vector<entity_parts> parts_read;
  /// Null without PROFILE.
  profiler* profile = nullptr;
  list_lookup lists;

  /// `no_token` if the graph does not know the name yet.
  token token_of(const symbol& name) {
    auto& known = tokens[name.index];
    if (known == no_token) known = data.find_token(name.text);
    return known;
  }
};

/// The tokens of a pattern's types. A single one needs no allocation.
class type_tokens {
 public:
  type_tokens(const std::vector<symbol>& types, context& c) : count_(types.size()) {
    if (count_ == 1) {
      only_ = c.token_of(types[0]);
    } else {
      for (const auto& type : types) several_.push_back(c.token_of(type));
    }
  }

  std::span<const token> tokens() const { return {count_ == 1 ? &only_ : several_.data(), count_}; }

 private:
  std::size_t count_;
  token only_ = no_token;
  std::vector<token> several_;
};

}  // namespace waggle::graph_query
