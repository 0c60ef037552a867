#include "actors/offload/offload_service.hpp"

namespace waggle {
namespace {
/// The rest of a request's time is for its answer, which should not be a 504.
wait_time patience_of(const call_context& scope) { return std::chrono::milliseconds(scope.deadline_ms() / 4 * 3); }

/// Whatever has gone wrong with the bucket or the fetched files, a later request may succeed.
failure retryable(const collection_record& of, failure why) {
  if (info(why.code).http_status == 500) {
    why.code = ec::not_ready;
    why.message = "The collection is offloaded, and cannot be read; retry. The node's log has the cause";
  }
  if (why.code == ec::not_ready) why.message.insert(0, "Collection '" + of.config.name + "': ");
  if (why.code == ec::not_ready && why.retry_after_seconds == 0) why.retry_after_seconds = 1;
  return why;
}

struct fetched_reader {
  fetch_cache::fetched files;  ///< its point reads find them in the cache
  collection_reader reader;
};
}  // namespace

offload_service::offload_service(parts given)
    : with_(given.node, given.entries, given.grants, given.jobs, given.bucket, given.metrics),
      cache_(with_, given.metrics),
      offloads_(with_, given.db),
      onloads_(with_, cache_),
      sweeper_({with_, cache_, offloads_, onloads_, given.idle_ms, given.retention_ms, std::move(given.erased_ms),
                std::move(given.is_paused)},
               given.metrics) {
  given.db.reach_bucket_by(*this);
  with_.node.kv.read_offloaded_by(&cache_);
}

offload_service::~offload_service() { with_.node.kv.read_offloaded_by(nullptr); }

void offload_service::start() {
  if (!with_.bucket()) return;
  with_.tasks.supervise([this] { return sweeper_.run(); });
  with_.tasks.every(std::chrono::seconds(1), [this]() -> task_group::task {
    cache_.evict_idle();
    co_return;
  });
}

void offload_service::stop() {
  with_.stopping = true;
  with_.tasks.cancel();
}

offload_reply<std::shared_ptr<const collection_reader>> offload_service::open(call_context& scope,
                                                                              const collection_record& record,
                                                                              bool views) {
  constexpr std::chrono::milliseconds catalog_lag(2);
  auto& node = with_.node;
  const auto tier = co_await with_.tier_of(record.owner, record.id);
  if (!tier) co_return tier.error();
  if (tier->changes != record.tier_changes) {
    if (scope.deadline_ms() == 0) co_return failure(ec::deadline_exceeded);
    co_await sleep_for(catalog_lag);
    co_return nullptr;
  }
  result<fetch_cache::fetched> fetched = fetch_cache::fetched();
  if (views) fetched = co_await cache_.get_in_place(record.owner, record.id, *tier->object, patience_of(scope));
  const bool is_in_place = *fetched != nullptr;
  if (is_in_place)
    with_.tasks.spawn(fetch_later(record.owner, record.id, *tier->object));
  else
    fetched = co_await cache_.get(record.owner, record.id, *tier->object, patience_of(scope));
  if (!fetched) {
    const auto now = co_await with_.tier_of(record.owner, record.id);
    if (now && now->changes != record.tier_changes) co_return nullptr;
    co_return retryable(record, fetched.error());
  }
  result<fetched_collection::cells> cells = (*fetched)->loaded();
  if (views && cells->empty()) {
    auto load = [&] { return (*fetched)->load(record); };
    cells = co_await run_in(node.rt, work_class::bulk, record.owner, load);
    if (!cells) co_return retryable(record, cells.error());
  }
  if (!is_in_place && with_.leads(record.owner)) onloads_.start(record.owner, record.id);
  collection_reader reader(std::make_shared<const collection_record>(record), node.kv, node.time, std::move(*cells));
  const auto both = std::make_shared<const fetched_reader>(fetched_reader{*fetched, std::move(reader)});
  co_return std::shared_ptr<const collection_reader>(both, &both->reader);
}

task_group::task offload_service::fetch_later(tenant_id owner, collection_id collection, object_descriptor object) {
  constexpr std::chrono::seconds head_start(1);  // of the search, whose requests the download would delay
  if (const bool goes_on = co_await with_.tasks.sleep(head_start); !goes_on) co_return;
  const auto tier = co_await with_.tier_of(owner, collection);
  if (!tier || tier->object != object) co_return;
  if (with_.leads(owner))
    onloads_.start(owner, collection);
  else
    static_cast<void>(co_await cache_.get(owner, collection, std::move(object), wait_time(0)));
}

offload_reply<void> offload_service::onload(call_context& scope, const collection_record& record) {
  const auto running = onloads_.start(record.owner, record.id);
  const auto outcome = co_await running->wait(patience_of(scope));
  if (outcome && !*outcome) co_return retryable(record, outcome->error());
  if (outcome && scope.deadline_ms() > 0) co_return result<void>();
  co_return retryable(record, failure(ec::not_ready, "The collection is offloaded, and is being onloaded; retry"));
}

offload_reply<bool> offload_service::offload_tenant(tenant_id owner, wait_time patience) {
  if (!with_.bucket()) co_return failure(ec::conflict, "No bucket to offload to: offload.s3.endpoint is not set");
  const auto running = offloads_.start(owner, 0);
  const auto outcome = co_await running->wait(patience);
  // The group's new leader has abandoned the upload. It gets the next call, and begins again.
  if (outcome && !*outcome && outcome->error().reason == failure_reason::collection_offloaded) co_return false;
  if (outcome && !*outcome) co_return outcome->error();
  co_return outcome.has_value();
}

offload_reply<bool> offload_service::onload_tenant(tenant_id owner, wait_time patience) {
  const auto until_us = with_.node.time.steady_us() + patience.count();
  const auto all = co_await tiers(owner);
  if (!all) co_return all.error();
  for (const auto& one : *all) {
    if (!one.record.offloaded()) continue;
    const auto running = onloads_.start(owner, one.record.id);
    const auto outcome = co_await running->wait(wait_time(until_us - with_.node.time.steady_us()));
    if (!outcome) co_return false;
    if (!*outcome) co_return retryable(one.record, outcome->error());
  }
  co_return true;
}

offload_reply<std::vector<collection_tier>> offload_service::tiers(tenant_id owner) {
  return survey_tiers(with_, owner, work_class::read, 0);
}

}  // namespace waggle
