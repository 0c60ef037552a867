#pragma once
// Sends a tenant's keys from a scratch store through its group's log. They become visible with the last entry, and a
// later attempt fences this one. A coroutine; any worker.
#include "actors/archive/archive_context.hpp"

namespace waggle {

/// COLLECTION_ALREADY_EXISTS: an earlier attempt has finished. `scratch` is changed.
archive_reply<void> send_restored_keys(const archive_context& with, stream_name name, kv_store& scratch,
                                       const std::atomic<bool>& stop);

}  // namespace waggle
