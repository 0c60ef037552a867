#include "actors/graph/running_statements.hpp"

namespace waggle {

running_statements::listing::listing(running_statements& all, std::string_view id, std::string_view key_id,
                                     std::atomic<bool>& stopped)
    : all_(all) {
  const std::lock_guard guard(all_.lock_);
  place_ = all_.entries_.insert(all_.entries_.end(), {id, key_id, &stopped});
}

running_statements::listing::~listing() {
  const std::lock_guard guard(all_.lock_);
  all_.entries_.erase(place_);
}

bool running_statements::stop(std::string_view id, std::string_view key_id) {
  const std::lock_guard guard(lock_);
  bool found = false;
  for (const auto& one : entries_) {
    if (one.id != id || one.key_id != key_id) continue;
    *one.stopped = true;
    found = true;
  }
  return found;
}

}  // namespace waggle
