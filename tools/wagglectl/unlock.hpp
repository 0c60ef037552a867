#pragma once
// How a process gets at data that is encrypted: `tenancy.encryption` names the operator's key, which opens the others (storage/seal). For the
// node itself, and for commands that read the directory of a stopped one. Blocking; before anything in the directory is opened.
#include <string>

#include "base/error.hpp"
#include "config/config.hpp"
#include "storage/seal/key_ring.hpp"
#include "tools/wagglectl/outcome.hpp"

namespace waggle::ctl {

enum class config_use : bool { everything, master_key };

/// Reads the master key that `tenancy.encryption` names.
key_ring::source master_key_source(const config& node);
/// From here on this process reads and writes what lies in `data_dir` and in the directory of backups as ciphertext; exports stay in clear.
/// `over_clear`: also data that is still in clear, for who encrypts it. CONFLICT, CORRUPT_DATA: as key_ring::open.
result<void> unlock_data(const config& node, const std::string& data_dir, bool over_clear = false);

/// The same by `config.yml` and the environment, if the data in there is encrypted at all.
outcome<void> unlock_stopped(const std::string& data_dir);
/// What those say for a node with this directory; a failure names the first problem.
outcome<config> config_of_node(const std::string& data_dir, config_use use = config_use::everything);

}  // namespace waggle::ctl
