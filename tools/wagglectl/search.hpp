#pragma once
// Sending a search and printing its hits.
#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// Like `run_search`, but goes on without lost vectors, and warns if it had to.
outcome<exit_code> run_partial_search(command_context& context, const search_options& options);
/// Posts `body` to `target`, and prints the response or a table of its hits.
outcome<exit_code> print_search(command_context& context, const std::string& target, const std::string& body,
                                bool allow_partial);

}  // namespace waggle::ctl
