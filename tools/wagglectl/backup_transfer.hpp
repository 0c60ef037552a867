#pragma once
// A backup's file on its way out of a node, into one, or from one user to another. `user`: whose, for operators; "" = one's own. One thread at a time.
#include <iosfwd>
#include <string>
#include <vector>

#include "tools/wagglectl/backup_work.hpp"

namespace waggle::ctl {

/// A path below /hub/backups.
std::string backups_target(const std::string& user, const std::string& rest);
/// In byte ranges, and compared with its SHA-256. Returns `size`.
outcome<std::uint64_t> download_file(node_api& api, const std::string& target, std::uint64_t size, std::string_view checksum, std::ostream& out);
/// Compared with its checksum; how many bytes it has. Whether `out` took them, it says itself.
outcome<std::uint64_t> download_backup(command_context& context, const std::string& user, const std::string& id, std::ostream& out);
/// Its job, when it has ended. `in` is read twice. `name`: "" = whatever the node calls it.
outcome<json_value> upload_backup(backup_work& work, const std::string& user, std::istream& in, const std::string& name);
/// The backup and all that it adds to. `made`: gets the ids of the copies, the full one first, also of those before a failure.
outcome<void> copy_backup(command_context& context, const std::string& user, const std::string& id, const std::string& to_user,
                          std::vector<std::string>& made);

}  // namespace waggle::ctl
