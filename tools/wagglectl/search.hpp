#pragma once
// `wagglectl search --allow-partial`.
#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// Like `run_search`, but goes on without lost vectors, and warns if it had to.
outcome<exit_code> run_partial_search(command_context& context, const search_options& options);

}  // namespace waggle::ctl
