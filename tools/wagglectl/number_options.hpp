#pragma once
// Options that take a whole number.
#include <CLI/CLI.hpp>

namespace waggle::ctl {

/// Makes every INT and UINT option of all commands decimal. Left alone, CLI11 reads `010` as 8, wraps a negative
/// number around and clamps one that is too large. Call this after the last option is added.
void require_decimal_integers(CLI::App& app);

/// A transform that turns a size with a unit of the configuration, such as `100MiB`, into bytes.
CLI::Validator as_bytes();

}  // namespace waggle::ctl
