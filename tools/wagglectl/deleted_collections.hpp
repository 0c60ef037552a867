#pragma once
// `wagglectl collections delete|deleted|restore|purge`.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class deleted_collection_commands {
 public:
  /// The parser keeps references into this.
  explicit deleted_collection_commands(CLI::App& collections);
  deleted_collection_commands(const deleted_collection_commands&) = delete;
  deleted_collection_commands& operator=(const deleted_collection_commands&) = delete;

  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  outcome<exit_code> list(command_context& context) const;
  outcome<exit_code> restore(command_context& context) const;
  outcome<exit_code> purge(command_context& context) const;
  /// Says what the command would act on, and fails if that is nothing.
  outcome<std::string> describe(command_context& context, bool only_newest) const;
  std::string target() const;

  CLI::App *delete_, *list_, *restore_, *purge_;
  std::string name_, id_, new_name_;
  bool without_undo_ = false;
};

}  // namespace waggle::ctl
