#include "actors/cluster/vector_repair.hpp"

#include <algorithm>
#include <chrono>

#include "actors/data/shared_vectors.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "storage/kv/value_reference.hpp"
#include "storage/kv/value_sharing.hpp"

namespace waggle {

void vector_repair::start() {
  tasks_.every(std::chrono::seconds(1), [this] { return repair_damaged(); });
}

boost::asio::awaitable<result<std::string>> vector_repair::answer(std::string request) {
  auto read = [this, &request]() -> result<std::string> {
    constexpr std::size_t reply_bytes = 4U << 20;
    byte_reader r(std::string_view(request).substr(1));
    std::string reply, value;
    while (r.left() > 0 && reply.size() < reply_bytes) {
      const auto key = r.text();
      if (!r.ok() || !is_point_key(key)) return failure(ec::bad_request);
      if (!kv_.get(kv_family::points, key, value)) value.clear();
      byte_writer(reply).text(value);
    }
    return reply;
  };
  co_return co_await run_on(rt_, pool_kind::long_work, read);
}

task_group::task vector_repair::repair_damaged() {
  damaged_.merge(value_sharing(kv_).take_damaged());
  const auto began = std::chrono::steady_clock::now();
  for (auto next = damaged_.begin(); next != damaged_.end();) {
    const auto at = next++;
    const bool repaired = co_await repair(*at);
    if (repaired) damaged_.erase(at);
  }
  // An attempt reads the whole shard, so futile ones get a tenth of the time.
  const auto took = std::chrono::duration_cast<wait_time>(std::chrono::steady_clock::now() - began);
  if (!damaged_.empty()) co_await tasks_.sleep(std::min<wait_time>(10 * took, std::chrono::minutes(5)));
}

boost::asio::awaitable<bool> vector_repair::repair(std::string shard) {
  const auto key = shard_of_prefix(shard);
  const auto members = groups_.home_of(key.owner).status->members();
  std::uint64_t found = 0, left = 0;
  for (std::string after; !tasks_.cancelled();) {
    auto find = [&] { return value_sharing(kv_).damaged_keys(shard, after); };
    auto keys = co_await run_on(rt_, pool_kind::long_work, find);
    if (!keys) co_return false;
    if (keys->empty()) break;
    after = keys->back();
    found += keys->size();
    for (const auto& member : members)
      if (!keys->empty() && member.id != rpc_.self()) co_await repair_from(member.id, *keys);
    left += keys->size();
  }
  if (found != left)
    log_event(log_level::warn, "cluster", "damaged vectors were repaired from a replica",
              {{"tenant", to_string(key.owner)},
               {"collection", to_string(key.collection)},
               {"repaired", found - left},
               {"left", left}});
  if (left == 0) value_sharing(kv_).note_repaired(shard);
  co_return left == 0;
}

task_group::task vector_repair::repair_from(std::uint64_t member, std::vector<std::string>& keys) {
  if (!rpc_.reaches(member)) co_return;
  std::string request(1, call);
  for (const auto& key : keys) byte_writer(request).text(key);
  auto asking = rpc_.call(member, "segments", std::move(request));
  const auto reply = co_await std::move(asking);
  if (!reply) co_return;
  auto patch = [&] {
    byte_reader copies(*reply);
    std::vector<std::string> left;
    for (auto& key : keys)
      if (const auto done = value_sharing(kv_).repair(key, copies.text()); !done || !*done)
        left.push_back(std::move(key));
    keys = std::move(left);
  };
  static_cast<void>(co_await run_on(rt_, pool_kind::long_work, patch));
}

}  // namespace waggle
