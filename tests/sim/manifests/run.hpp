#pragma once
// One run of the model: its options, and what happened in it.
#include <cstdint>
#include <map>
#include <string>

namespace waggle::sim::manifests {

/// Each takes away one rule of ADR 0139, and must be found.
enum class mutant : std::uint8_t {
  none,
  no_file_sync,       ///< a recipe goes before its file is synced
  no_store_sync,      ///< a file goes before the entry that made it obsolete is synced
  unverified_file,    ///< a file is not compared with its manifest's checksum
  trusts_leader,      ///< a follower keeps no recipe, because it can fetch the leader's file
  forgets_snapshots,  ///< a snapshot holds no file
  early_install,      ///< a snapshot transfer is installed before its files have come
  recipes_stay_home,  ///< a snapshot transfer carries no recipe
  unguarded_patch,    ///< a patch is applied although the point changed after the proposer read it
};

/// How often each thing happened, by name.
using tally = std::map<std::string, std::int64_t>;

/// Throws a violation.
void run(std::uint64_t seed, mutant with, tally& events);

}  // namespace waggle::sim::manifests
