#include "cluster/control/node_secrets.hpp"

#include <mutex>

#include "cluster/control/identity_copies.hpp"
#include "cluster/control/peer_card.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/secret_file.hpp"

namespace waggle {

result<void> encrypt_node_secrets(const std::filesystem::path& data_dir) {
  if (!guard_of(data_dir)) return {};
  static std::mutex converting;  // An upgrade can be finalized while the node starts.
  const std::lock_guard lock(converting);
  for (const char* name : {"jwt_secret.key", ".root_credentials"}) {
    const auto file = data_dir / "_node" / name;
    const auto stored = secret_file::read_stored(file);
    if (!stored) return stored.error();
    if (stored->empty() || secret_file::is_encrypted(*stored)) continue;
    const auto wanted = secret_file::encrypt_if_finalized(file, *stored);
    if (!wanted) return wanted.error();
    if (*wanted == *stored) continue;
    drop_identity_copy(file);
    if (auto written = write_file(file, *wanted + "\n"); !written) return written;
  }
  return {};
}

}  // namespace waggle
