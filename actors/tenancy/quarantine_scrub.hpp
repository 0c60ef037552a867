#pragma once
// The scrub's findings about lost vectors, so that they agree with the damage reports. Blocking; any thread.
#include <filesystem>

#include "storage/kv/store_scrub.hpp"

namespace waggle {

/// Changes the outcome of a damaged file of vectors that only the recovery history needs.
scrub_finding classify_finding(const kv_store& kv, scrub_finding found);
/// Lists the shards with quarantined records. No file is to blame, so a finding names `data_dir`.
result<void> scrub_quarantined_records(kv_store& kv, const std::filesystem::path& data_dir,
                                       const store_scrub::observer& to);

}  // namespace waggle
