#pragma once
// The arguments of `wagglectl cypher` and `wagglectl graph`. Bound to the parser that it is made with.
#include "tools/wagglectl/graph/graph_options.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class graph_commands {
 public:
  explicit graph_commands(CLI::App& app);
  /// One of them was given.
  bool parsed() const;
  bool writes_csv() const;
  outcome<exit_code> run(command_context& context, retry_policy policy) const;

 private:
  void add_cypher(CLI::App& app);
  void add_import(CLI::App& graph);

  CLI::App* cypher_ = nullptr;
  CLI::App* import_ = nullptr;
  CLI::App* stats_ = nullptr;
  std::string tenant_;
  cypher_options cypher_options_;
  graph_import_options import_options_;
};

}  // namespace waggle::ctl
