#pragma once
// Presents the parser's commands and options, for --help and for shell completion.
#include "tools/wagglectl/completion.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// Call this before adding subcommands, which inherit the formatter.
void use_plain_help(CLI::App& app);

command_spec describe(const CLI::App& app);

}  // namespace waggle::ctl
