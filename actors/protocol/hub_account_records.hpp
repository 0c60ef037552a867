#pragma once
// The node records about accounts at HiveHub (docs/internals/formats/hub-accounts.md), as far as a cluster restore
// writes them. `hub_accounts` has the rest.
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/protocol/hub_totals.hpp"
#include "base/text_out.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

inline constexpr std::string_view hub_accounts_space = "hub_accounts";

/// The record that a cluster restore ends with.
inline put_record_op restore_record(const lost_period& lost) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("backup_ms", lost.backup_ms).member("restored_ms", lost.restored_ms).end_object();
  return {std::string(hub_accounts_space), "restore", std::move(out), std::nullopt};
}

}  // namespace waggle
