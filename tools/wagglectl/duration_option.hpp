#pragma once
// Options that take a length of time.
#include <CLI/CLI.hpp>

namespace waggle::ctl {

/// Transforms that turn `90s`, `15m`, `1h30m`, `7d` or `2w` into a number of seconds or hours. A bare number already
/// has that unit. A duration that would have to be rounded is an error.
CLI::Validator as_seconds();
CLI::Validator as_hours();

}  // namespace waggle::ctl
