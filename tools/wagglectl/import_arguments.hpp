#pragma once
// The command line of `wagglectl import`.
#include <functional>
#include <string>

#include "tools/wagglectl/options.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// Adds the command to `app`. Parsing fills `options`, which must outlive it.
CLI::App* add_import_command(CLI::App& app, import_options& options);
/// --text-field. `take` gets at least one field, and whether it is a single one without a weight.
void add_text_field_option(CLI::App& command, const std::string& help,
                           std::function<void(const weighted_fields& fields, bool is_plain)> take);
/// The options that say how delimited text is written.
void add_dialect_options(CLI::App& command, reader_options& reader);

}  // namespace waggle::ctl
