#pragma once
// A point as a read returns it. A pure value; any thread.
#include "base/ids.hpp"
#include "storage/types.hpp"

namespace waggle {

/// A stored point and its version.
struct point_record {
  seq_no seq;
  point data;  ///< `data.id` is taken from the key when decoded
};

}  // namespace waggle
