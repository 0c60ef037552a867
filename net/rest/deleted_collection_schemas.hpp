#pragma once
// The schemas of the routes for deleted collections. Immutable; any thread.
#include <algorithm>
#include <vector>

#include "net/rest/route_schemas.hpp"

namespace waggle::rest {

inline std::vector<route_schema> with_deleted_collection_routes(std::vector<route_schema> all) {
  const std::initializer_list<route_schema> own{
      {"GET /deleted_collections",
       "{collections: [{name: string, id: string, vector_count: integer, size_bytes: integer, deleted_at: string, "
       "purge_at: string}], total: integer}",
       "", ""},
      {"POST /deleted_collections/{name}/restore",
       "{success: boolean, collection: string, vector_count: integer, size_bytes: integer}",
       "{id?: string, new_name?: string}", ""},
      {"DELETE /deleted_collections/{name}", "{success: boolean, purged: integer}", "", "id?: string"},
  };
  all.insert(std::ranges::find(all, std::string_view("POST /insert"), &route_schema::route), own);
  return all;
}

}  // namespace waggle::rest
