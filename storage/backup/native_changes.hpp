#pragma once
// What was written to a collection since an earlier backup, found by the change index of its shards (docs/internals/formats/records.md, `S`).
// Blocking; any thread.
#include <optional>
#include <vector>

#include "storage/backup/native_file.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {

struct changed_point {
  std::string id;
  shard_id shard;
};
/// How far a collection's shards are in a view.
result<native::progress> progress_of(const tenant_view& view, const collection_record& of);
/// By id, each once. None: it can't be shown that these are all, or they are so many that the whole collection is the better answer.
result<std::optional<std::vector<changed_point>>> changes_since(const tenant_view& view, const viewed_collection& of,
                                                                const native::progress& now, const native::progress& base);
/// As they are in the view; none: it is gone, or has ended.
result<std::vector<std::optional<point>>> points_in(const tenant_view& view, const collection_record& of, std::span<const changed_point> which);

}  // namespace waggle
