#pragma once
// `wagglectl tenant create|rename`. Bound to the parser that it is made with.
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// One option for each of a tenant's limits. `limits` is keyed by their names in the REST API.
void add_limit_options(CLI::App& command, std::map<std::string, std::optional<std::uint64_t>>& limits);

class tenant_name_commands {
 public:
  /// `tenant`: the command of which these are parts.
  explicit tenant_name_commands(CLI::App& tenant);
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  http_request request() const;

  CLI::App *create_, *rename_;
  std::string id_, name_;
  std::map<std::string, std::optional<std::uint64_t>> limits_;
};

}  // namespace waggle::ctl
