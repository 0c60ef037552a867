#include "storage/shard/write_pace.hpp"

#include <algorithm>
#include <utility>

namespace waggle {

void pace_meter::note_write(std::size_t changes, std::int64_t now_us) {
  // The longer an import, the more it costs to take a stall for its end.
  constexpr std::int64_t patience_us_per_change = 5, patience_us_max = 5'000'000;
  written_us_ = now_us;
  if (counted_ == 0 || now_us - counted_since_us_ > pause_us) {
    counted_ = 0;
    counted_since_us_ = now_us;
  }
  counted_ += changes;
  if (counted_ < bulk_changes) return;
  if (now_us >= bulk_until_us_) {
    bulk_since_us_ = now_us;
    bulk_total_ = 0;
  }
  bulk_total_ += std::exchange(counted_, 0);
  const auto patience_us = static_cast<std::int64_t>(bulk_total_) * patience_us_per_change;
  bulk_until_us_ = now_us + pause_us + std::min(patience_us, patience_us_max);
}

write_pace pace_meter::at(std::int64_t now_us, bool searched) const {
  if (now_us >= idle_from_us()) return write_pace::idle;
  if (now_us >= trickle_from_us()) return write_pace::trickle;
  return searched || now_us - bulk_since_us_ >= import_us_max ? write_pace::bulk : write_pace::importing;
}

}  // namespace waggle
