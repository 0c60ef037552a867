#include "actors/protocol/call_context.hpp"

#include <algorithm>

#include "base/clock.hpp"
#include "storage/log/collection_config.hpp"

namespace waggle {

boost::asio::awaitable<result<void>> call_context::reserve_input(std::size_t /*bytes*/) { co_return result<void>(); }

int call_context::deadline_ms() const {
  if (watcher_ && watcher_->stopped()) return 0;
  const auto left = (deadline_us() - system_clock().steady_us()) / 1000;
  return static_cast<int>(std::clamp<std::int64_t>(left, 0, 1 << 30));
}

result<void> call_context::reached(std::size_t part, std::size_t parts) const {
  if (!watcher_) return {};
  if (watcher_->stopped()) return failure(ec::deadline_exceeded, "The request was cancelled before it finished");
  watcher_->reached(part, parts);
  return {};
}

std::string call_context::bare_name(std::string_view name) const {
  const auto canonical = read_canonical_name(name);
  const bool own = canonical && !who_.standalone() && canonical->owner == who_.tenant();
  return std::string(own ? canonical->bare : name);
}

result<void> call_context::may_use(const std::string& bare_name) const {
  if (!access_.scopes) return {};
  for (const auto& scope : *access_.scopes)
    if (scope.collection == bare_name && bare_name != graph_collection_name)
      return check_rights(scope.may, access_.permission_class, access_.function,
                          access_.read_write_manages_collections);
  return failure::no_collection(bare_name);
}

}  // namespace waggle
