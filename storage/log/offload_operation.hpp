#pragma once
// The log operation that moves a collection's points to a bucket and back (ADR 0123). Pure values; any thread.
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace waggle {

/// Random, so that no object's name is used twice.
using object_id = bytes16<struct object_id_tag>;

/// A step in the life of one object. It is alone in an entry of collection 0. CONFLICT if the object is in another
/// state.
struct offload_op {
  enum class step : std::uint8_t {
    begin_upload,  ///< announces the object, before its first byte is sent
    commit,        ///< the store drops the points, unless they have changed
    abandon,       ///< the upload will never be committed
    begin_onload,
    put_keys,
    finish_onload,
    release,  ///< the recovery history no longer needs the deleted collection
    forget,   ///< the object is deleted
  };
  step what = step::begin_upload;
  object_id object;
  collection_id collection = {};         ///< begin_upload
  std::uint64_t last_seqs = 0;           ///< commit: the sum over the shards that were uploaded
  std::string descriptor = {};           ///< commit: an encoded `object_descriptor`
  std::vector<std::string> keys = {};    ///< put_keys: from the shard's number on
  std::vector<std::string> values = {};  ///< put_keys
};

}  // namespace waggle
