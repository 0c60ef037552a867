#pragma once
// `wagglectl collections reembed`: repeats the node's request until the collection is replaced. It keeps no state: the
// replacement collection says what is left to do. One thread.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

outcome<exit_code> run_reembedding(command_context& context, const std::string& collection, const std::string& provider,
                                   const retry_policy& policy);

}  // namespace waggle::ctl
