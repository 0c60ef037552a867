#pragma once
// The schemas of the archive's routes. Immutable; any thread.
#include <algorithm>
#include <vector>

#include "net/rest/route_schemas.hpp"

namespace waggle::rest {

inline std::vector<route_schema> with_archive_routes(std::vector<route_schema> all) {
  constexpr std::string_view status =
      "{state: \"off\" | \"waiting\" | \"active\" | \"foreign\" | \"failing\", location: string | null, "
      "problem: string | null, age_seconds: number, earliest: string | null, restore: {at: string | null, "
      "running: boolean, tenants_left: integer, damaged_objects: [string], "
      "failed: [{tenant_id: string, error: string}]} | null}";
  const std::initializer_list<route_schema> own{
      {"GET /cluster/archive", status, "", ""},
      {"POST /cluster/archive/restore", status, "{at?: string, tenant_id?: string}?", ""},
      {"POST /cluster/archive/claim", status, "", ""},
      {"GET /cluster/archive/audit",
       "{pieces: [{log: string, day: string, offset: integer, text: string | null}], next: string | null}", "",
       "after?: string"},
  };
  all.insert(std::ranges::find(all, std::string_view("GET /cluster/backups"), &route_schema::route), own);
  return all;
}

}  // namespace waggle::rest
