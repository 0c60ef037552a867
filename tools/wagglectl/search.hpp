#pragma once
// Sending a search and printing its hits.
#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// Posts `body` to the collection's `/query`, and prints the response or a table of its hits. With `allow_partial` it
/// goes on without lost vectors, and warns if it had to.
outcome<exit_code> print_search(command_context& context, const std::string& collection, const std::string& body,
                                bool allow_partial);

}  // namespace waggle::ctl
