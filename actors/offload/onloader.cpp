#include "actors/offload/onloader.hpp"

#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "storage/kv/tenant_route.hpp"

namespace waggle {
namespace {
/// Cuts an object's keys into log entries.
class key_pages {
 public:
  key_pages(const object_reader& keys, const object_id& object, bool small)
      : keys_(keys), object_(object), left_(keys.ranges()), scale_(small ? 1 : 4) {}

  bool done() const { return next_ == left_.size(); }
  bool matches_checksum() const { return checksum_ == keys_.index().checksum; }

  result<offload_op> next() {
    constexpr std::size_t keys_max = 512, bytes_max = 256U << 10;  // as in a staged write
    offload_op page{offload_op::step::put_keys, object_};
    std::size_t bytes = 0;
    std::string last;
    const auto has_room = [&] { return page.keys.size() < scale_ * keys_max && bytes < scale_ * bytes_max; };
    const auto add = [&](std::string_view key, std::string_view value) {
      checksum_ += checksum_of(key, value);
      last = key;
      page.keys.emplace_back(key.substr(tenant_route::collection_prefix_bytes));
      page.values.emplace_back(value);
      bytes += key.size() + value.size();
      return has_room();
    };
    for (; !done(); ++next_) {
      auto& [begin, end] = left_[next_];
      if (auto read = keys_.scan(begin, end, add); !read) return read.error();
      if (has_room()) continue;
      begin = last + '\0';
      break;
    }
    return page;
  }

 private:
  const object_reader& keys_;
  const object_id object_;
  std::vector<std::pair<std::string, std::string>> left_;
  const std::size_t scale_;
  std::size_t next_ = 0;
  std::uint64_t checksum_ = 0;
};
}  // namespace

job_handle onloader::start(const tenant_id& owner, collection_id collection) {
  return with_.jobs.join_or_run({job_class::onload, owner, collection}, [this](durable_job& job) { return run(job); });
}

offload_reply<void> onloader::run(durable_job& job) {
  result<void> outcome;
  const auto tier = co_await with_.tier_of(job.slot.owner, job.slot.collection);
  if (!tier) outcome = tier.error();
  if (tier && tier->object) {
    outcome = co_await onload(job, *tier->object);
    with_.note("onload", job.slot.owner, outcome);
  }
  // Another node has finished it, or the collection is deleted: the caller looks again.
  if (!outcome && (outcome.error().code == ec::conflict || outcome.error().code == ec::collection_not_found))
    outcome = {};
  co_return outcome;
}

offload_reply<void> onloader::onload(durable_job& job, object_descriptor object) {
  const auto owner = job.slot.owner;
  const auto fetched = co_await cache_.get(owner, job.slot.collection, object, no_timeout);
  if (!fetched) co_return fetched.error();
  auto done = co_await with_.enter(owner, offload_op::step::begin_onload, object.id);
  if (done) done = co_await send_keys(job, object.id, (*fetched)->keys());
  if (!done && done.error().code == ec::corrupt_data) cache_.evict(owner, object.id);
  if (!done) co_return done;
  // Without its files the collection is indexed again.
  auto install = [&fetched] { return (*fetched)->install(); };
  static_cast<void>(co_await run_in(with_.node.rt, work_class::bulk, owner, install));
  done = co_await with_.enter(owner, offload_op::step::finish_onload, object.id);
  if (!done) co_return done;
  const auto& shards = (*fetched)->keys().index().shards;
  for (std::uint32_t s = 0; s < shards.size(); ++s)
    if (!shards[s].files.empty()) with_.node.segments->note_change({owner, job.slot.collection, shard_id(s)});
  // A backup may still read it.
  if (!cache_.is_held(owner)) cache_.evict(owner, object.id);
  co_return done;
}

offload_reply<void> onloader::send_keys(durable_job& job, object_id object, const object_reader& keys) {
  constexpr std::size_t entries_at_once = 4;
  const auto owner = job.slot.owner;
  key_pages pages(keys, object, with_.node.bounds_entries());
  while (!pages.done()) {
    if (const bool goes_on = co_await job.checkpoint(); !goes_on) co_return failure(ec::shutting_down);
    std::vector<offload_op> entries;
    auto read = [&]() -> result<void> {
      while (!pages.done() && entries.size() < entries_at_once) {
        auto page = pages.next();
        if (!page) return page.error();
        entries.push_back(std::move(*page));
      }
      return {};
    };
    auto sent = co_await run_in(with_.node.rt, work_class::bulk, owner, read);
    std::size_t next = 0;
    const auto lane = [&]() -> boost::asio::awaitable<void> {
      offload_op own = std::move(entries[next++]);
      auto entered = co_await with_.enter(owner, std::move(own));
      if (!entered) sent = std::move(entered);
    };
    if (sent) co_await run_lanes(entries.size(), lane);
    if (!sent) co_return sent;
  }
  if (pages.matches_checksum()) co_return result<void>();
  failure why(ec::corrupt_data);
  why.log_text = "the fetched files have changed on this node's disk";
  co_return why;
}

}  // namespace waggle
