#pragma once
// The points that one step of a snapshot, restore or fork handles (ADR 0069). Private to storage/apply.
#include <map>
#include <string>

#include "storage/apply/keyspace.hpp"
#include "storage/apply/stored_point.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/stored_references.hpp"

namespace waggle {

struct step_page {
  std::map<std::string, std::string> by_id;  ///< encoded points
  std::string until;                         ///< it has all ids below this one; "": all that are left
};

/// The first points under `prefix` with ids in [from, until).
inline result<step_page> read_step_page(const write_overlay& store, const std::string& prefix, const std::string& from,
                                        const std::string& until, holding most) {
  step_page page{{}, until};
  std::size_t bytes = 0;
  const auto add = [&](std::string_view key, std::string_view value) {
    const auto added = page.by_id.emplace_hint(page.by_id.end(), key.substr(prefix.size()), value);
    bytes += key.size() + whole_size(value);
    if (page.by_id.size() < most.points && bytes < most.bytes) return true;
    page.until = added->first + '\0';
    return false;
  };
  const auto end = until.empty() ? tenant_keyspace::after_prefix(prefix) : prefix + until;
  if (auto scanned = store.scan_while(kv_family::points, prefix + from, end, add); !scanned) return scanned.error();
  return page;
}

/// The same points, but as they are stored: some may be references.
inline result<step_page> read_stored_page(const write_overlay& store, const std::string& prefix,
                                          const std::string& from, holding most) {
  const stored_references unresolved;
  return read_step_page(store, prefix, from, "", most);
}

}  // namespace waggle
