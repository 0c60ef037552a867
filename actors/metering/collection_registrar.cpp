#include "actors/metering/collection_registrar.hpp"

#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/apply/annex.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

collection_registrar::collection_registrar(runtime& rt, hub_api& hub, ledger& book, metric_registry& metrics)
    : hub_(hub),
      book_(book),
      news_(metrics.counter("waggle_hub_collection_news_dropped_total",
                            "Notifications to HiveHub of created or deleted collections that were dropped because the queue was full")),
      tasks_(rt, "collection_registrar") {}

void collection_registrar::take(const std::vector<catalog_change>& changes) {
  for (const auto& change : changes) {
    if ((change.created || change.dropped) && !is_annex(change.record.owner) && !change.record.config.is_graph()) news_.push(change);
    if (change.replaced && change.replaced->uuid != change.record.uuid) news_.push(catalog_change{*change.replaced, true});
  }
  arrived_.notify();
}

boost::asio::awaitable<void> collection_registrar::run() {
  constexpr std::chrono::seconds pause_after_failure{5};
  const std::function<bool()> any = [this] { return news_.size() > 0; };
  const auto send = [this](const std::vector<catalog_change>& one) { return tell(one.front()); };
  do {
    if (!co_await news_.drain(1, send)) co_await tasks_.sleep(pause_after_failure);
  } while (co_await tasks_.wait(arrived_, any));
}

boost::asio::awaitable<bool> collection_registrar::tell(const catalog_change& change) {
  if (tasks_.cancelled()) co_return false;
  if (!change.dropped) co_return co_await tell_of_new(change.record);
  const auto told = co_await hub_.delete_collection(change.record.owner, change.record.uuid);
  co_return told || told.error().code == ec::forbidden;
}

boost::asio::awaitable<bool> collection_registrar::tell_of_new(const collection_record& made) {
  const auto id = co_await hub_.create_collection(made.owner, made.config.name, std::max(made.config.dimension, 1U));  // HiveHub takes no 0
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
