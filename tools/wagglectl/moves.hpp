#pragma once
// `wagglectl drain`, `rebalance`, `move`, `resync`: which nodes have which shards (contract cluster.md §6). Each waits until it is so, unless told not to.
// Bound to the parser that it is made with.
#include <functional>
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class move_commands {
 public:
  explicit move_commands(CLI::App& app);
  /// One of them was given.
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  outcome<exit_code> drain(command_context& context) const;
  outcome<exit_code> rebalance(command_context& context) const;
  outcome<exit_code> add_groups(command_context& context) const;
  outcome<exit_code> move(command_context& context) const;
  outcome<exit_code> resync(command_context& context) const;
  /// Asks again and again; the last answer is printed. `left`: what is yet to come, "" when nothing is.
  using question = std::function<outcome<json_value>(node_api& api)>;
  outcome<exit_code> follow(command_context& context, const question& ask, const std::function<std::string(json_value)>& left,
                            const std::string& done) const;

  CLI::App* drain_;
  CLI::App* rebalance_;
  CLI::App* move_;
  CLI::App* resync_;
  CLI::App* add_groups_;
  std::uint64_t total_groups_ = 0;
  bool undo_ = false, no_wait_ = false, with_shard_ = false;
  bool status_ = false, pause_ = false, resume_ = false;
  std::string node_, tenant_, replica_, shard_;
};

}  // namespace waggle::ctl
