#include "cluster/control/node_secrets.hpp"

#include "cluster/control/identity_copies.hpp"
#include "cluster/control/peer_card.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/secret_file.hpp"

namespace waggle {

result<void> save_node_secret(const std::filesystem::path& file, const std::string& secret) {
  const auto stored = secret_file::encrypt(file, secret);
  if (!stored) return stored.error();
  drop_identity_copy(file);
  return write_file(file, *stored + "\n");
}

result<void> encrypt_node_secrets(const std::filesystem::path& data_dir) {
  if (!guard_of(data_dir)) return {};
  for (const char* name : {"jwt_secret.key", ".root_credentials"}) {
    const auto file = data_dir / "_node" / name;
    const auto stored = secret_file::read_stored(file);
    if (!stored) return stored.error();
    if (stored->empty() || secret_file::is_encrypted(*stored)) continue;
    if (auto written = save_node_secret(file, *stored); !written) return written;
  }
  return {};
}

}  // namespace waggle
