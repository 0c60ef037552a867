#pragma once
// Prints a running node's usage by day, or its reports as sent.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

struct usage_selection {
  std::string tenant;    ///< empty: the key's own, or for an operator all
  std::string from, to;  ///< empty: the node's default
  bool reports = false;
};

/// Exits with 1 if some tenant's usage cannot be read.
outcome<exit_code> run_usage_listing(command_context& context, const usage_selection& selection);

}  // namespace waggle::ctl
