#pragma once
// Reads encrypted files with the master key of the node's configuration, without writing plaintext to disk.
#include <memory>
#include <streambuf>
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// The plaintext of a file from a cluster backup or a bucket; it seeks to absolute positions. Null for any other file.
outcome<std::unique_ptr<std::streambuf>> open_encrypted_backup(const std::string& file);

/// `wagglectl tenancy decrypt`: prints such a file, or a secret in `_node`.
outcome<exit_code> run_decrypt(command_context& context, const std::string& file);

}  // namespace waggle::ctl
