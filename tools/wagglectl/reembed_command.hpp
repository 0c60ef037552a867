#pragma once
// The command line of `wagglectl collections reembed`.
#include <cstdint>
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class reembed_command {
 public:
  /// The parser keeps references into this.
  explicit reembed_command(CLI::App& collections);
  reembed_command(const reembed_command&) = delete;
  reembed_command& operator=(const reembed_command&) = delete;

  bool parsed() const;
  outcome<exit_code> run(command_context& context, retry_policy policy) const;

 private:
  CLI::App* command_;
  std::string collection_, provider_;
  std::uint32_t retries_ = retry_policy().retries_max;
};

}  // namespace waggle::ctl
