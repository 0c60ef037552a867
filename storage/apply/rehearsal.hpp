#pragma once
// Runs a write against its locked collection without storing anything, and turns it into changes to stage (ADR 0119).
// It uses apply's own code, so the outcome is that of a single entry. Blocking; any thread.
#include <string>
#include <vector>

#include "storage/apply/write_outcome.hpp"
#include "storage/log/fwd.hpp"
#include "storage/log/snapshot_operations.hpp"

namespace waggle {

struct rehearsed_write {
  enum class verdict : std::uint8_t {
    stage,
    answered,      ///< it is refused, or its request id has an outcome already
    single_entry,  ///< this node lacks something that it reads, so apply has to decide
  };
  verdict what = verdict::single_entry;
  write_outcome answer;
  std::vector<std::string> chunks;  ///< encoded `change_chunk`s
  std::string summary;              ///< an encoded `write_summary`
};

/// It changes points, and so is staged. The other operations of a write go into its commit.
bool is_staged_operation(const operation& op);
/// Whether all of its operations can be staged or go into the commit.
bool can_be_staged(const std::vector<operation>& ops);

}  // namespace waggle
