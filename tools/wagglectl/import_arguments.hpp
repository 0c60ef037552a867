#pragma once
// The command line of `wagglectl import`.
#include "tools/wagglectl/options.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// Adds the command to `app`. Parsing fills `options`, which must outlive it.
CLI::App* add_import_command(CLI::App& app, import_options& options);
/// The options that say how delimited text is written.
void add_dialect_options(CLI::App& command, reader_options& reader);

}  // namespace waggle::ctl
