#pragma once
// A stored file whose key is wrapped with a backup key instead of a node's data key, so that the master key alone opens
// it: the format of cluster backups and of copies in a bucket. Pure; any thread.
#include <string>
#include <string_view>

#include "storage/seal/backup_keys.hpp"
#include "storage/seal/stored_file.hpp"

namespace waggle::portable_file {

/// Whether a file that begins with these bytes has this format.
bool is_encrypted(std::string_view first);
/// The id of the master key under which it was written. Empty if the header is damaged.
std::string key_id(std::string_view first);

stored_file::fresh begin(const backup_keys& keys);
/// BACKUP_CORRUPT for a damaged header, and `wrong_key` if `keys` lacks its key.
result<position_cipher> open(const backup_keys& keys, std::string_view first);

/// A CONFLICT that names both keys. `configured_id` is empty without encryption.
failure wrong_key(std::string_view first, std::string_view configured_id);

}  // namespace waggle::portable_file
