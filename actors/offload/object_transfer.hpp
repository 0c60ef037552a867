#pragma once
// Uploads and downloads of objects, which are encrypted and verified page by page. Coroutines; any worker's.
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "actors/offload/offload_context.hpp"
#include "storage/segment/segment_file.hpp"

namespace waggle {

/// Under a new key. `plaintext` begins with the index.
offload_reply<object_descriptor> upload_object(offload_context& with, tenant_id owner, object_id id,
                                               std::uint64_t index_bytes, std::uint64_t bytes,
                                               object_store::source plaintext);

/// Extents of the plaintext, by many requests at once. NOT_READY also for an object that is missing or damaged.
offload_reply<std::vector<std::string>> download_extents(offload_context& with, tenant_id owner,
                                                         object_descriptor object, std::vector<file_extent> extents);

/// Gets all of the plaintext in order, on a thread that may block.
using object_sink = std::function<result<void>(std::string_view)>;
offload_reply<void> download_object(offload_context& with, tenant_id owner, object_descriptor object, object_sink sink);
/// The heap that it takes.
std::uint64_t download_bytes(const object_descriptor& object);

}  // namespace waggle
