#pragma once
// The key with which an operator wraps the data keys of a node (`tenancy.encryption`). Any thread; blocks.
#include <string>

#include "base/error.hpp"

namespace waggle {

/// 32 bytes, from a file that only its owner may read, or from what a command of the shell prints within 30 seconds; one of the two is
/// empty. They are written as 64 hexadecimal digits or in base64. The caller wipes them.
result<std::string> read_operator_key(const std::string& key_file, const std::string& key_command);

}  // namespace waggle
