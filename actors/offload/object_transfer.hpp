#pragma once
// Uploads and downloads of whole objects, which are encrypted and have a hash for each part. Coroutines; any worker's.
#include <functional>
#include <string_view>

#include "actors/offload/offload_context.hpp"

namespace waggle {

/// Under a new key. `plaintext` is read twice, and begins with the index.
offload_reply<object_descriptor> upload_object(offload_context& with, tenant_id owner, object_id id,
                                               std::uint64_t index_bytes, std::uint64_t bytes,
                                               object_store::source plaintext);

/// Gets verified plaintext in order, on a thread that may block.
using object_sink = std::function<result<void>(std::string_view)>;
/// NOT_READY also for an object that is missing or damaged.
offload_reply<void> download_object(offload_context& with, tenant_id owner, object_descriptor object, object_sink sink);
/// The heap that a download takes.
std::uint64_t download_bytes(const object_descriptor& object);

}  // namespace waggle
