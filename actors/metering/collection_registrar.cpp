#include "actors/metering/collection_registrar.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds look_every{500};
constexpr std::chrono::seconds pause_after_failure{5};
}  // namespace

void collection_news::take(const std::vector<catalog_change>& changes) {
  if (!wanted_) return;
  const std::lock_guard guard(lock_);
  for (const auto& change : changes) {
    if ((!change.created && !change.dropped) || is_annex(change.record.owner)) continue;
    waiting_.push_back(change);
    if (waiting_.size() <= news_max) continue;
    waiting_.pop_front();
    ++dropped_;
  }
}

std::optional<catalog_change> collection_news::next() {
  const std::lock_guard guard(lock_);
  if (waiting_.empty()) return std::nullopt;
  std::optional<catalog_change> one(std::move(waiting_.front()));
  waiting_.pop_front();
  return one;
}

void collection_news::put_back(catalog_change one) {
  const std::lock_guard guard(lock_);
  if (waiting_.size() < news_max)
    waiting_.push_front(std::move(one));
  else
    ++dropped_;
}

collection_registrar::collection_registrar(runtime& rt, hub_client& hub, ledger& book, collection_news& news,
                                           metric_registry& metrics)
    : rt_(rt), hub_(hub), book_(book), news_(news) {
  metrics.family(metric_kind::counter, "waggle_hub_collection_news_dropped_total",
                 "Collections made or deleted of which HiveHub will not hear: too many waited")
      .sampled({}, [&news] { return static_cast<double>(news.dropped()); });
}

void collection_registrar::start() { boost::asio::co_spawn(rt_.context(0), run(), boost::asio::detached); }

boost::asio::awaitable<void> collection_registrar::run() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
    std::chrono::milliseconds pause = look_every;
    if (auto one = news_.next()) {
      if (co_await tell(*one)) continue;
      news_.put_back(std::move(*one));
      pause = pause_after_failure;
    }
    timer.expires_after(pause);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

boost::asio::awaitable<bool> collection_registrar::tell(const catalog_change& change) {
  if (!change.dropped) co_return co_await tell_of_new(change.record);
  const auto told = co_await hub_.delete_collection(change.record.owner, change.record.uuid);
  co_return told || told.error().code == ec::forbidden;
}

boost::asio::awaitable<bool> collection_registrar::tell_of_new(const collection_record& made) {
  const auto id = co_await hub_.create_collection(made.owner, made.config.name, made.config.dimension);
  if (!id && id.error().code != ec::forbidden) co_return false;
  if (!id) {
    log_event(log_level::warn, "hub", "HiveHub does not take a collection",
              {{"tenant", to_string(made.owner)}, {"collection", to_string(made.id)}});
    co_return true;
  }
  if (!*id || **id == made.uuid) co_return true;
  log_entry entry;
  entry.owner = made.owner;
  entry.collection = made.id;
  entry.parts.push_back({shard_id{}, {adopt_collection_uuid_op{**id}}});
  const auto kept = co_await book_.enter(std::move(entry), false);
  if (kept) co_return true;
  if (kept.error().code != ec::collection_not_found) co_return false;
  // It was deleted meanwhile, under the id that it had.
  const auto told = co_await hub_.delete_collection(made.owner, **id);
  co_return told || told.error().code == ec::forbidden;
}

}  // namespace waggle
