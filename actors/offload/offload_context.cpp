#include "actors/offload/offload_context.hpp"

#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

offload_context::offload_context(node_services& services, ledger& log, const tenant_grants& granted,
                                 job_supervisor& runners, object_store* store, metric_registry& metrics)
    : node(services),
      grants(granted),
      jobs(runners),
      tasks(services.rt, "offload"),
      entries_(log),
      bucket_(store),
      operations_(metrics.family(metric_kind::counter, "waggle_offload_operations_total",
                                 "Offloads, fetches, onloads and deletes of collections' objects, by outcome",
                                 {"operation", "outcome"})) {
  if (bucket_ == nullptr) return;
  for (const char* operation : {"offload", "open", "fetch", "onload", "lease", "delete"})
    for (const char* outcome : {"ok", "error"}) operations_.counter({operation, outcome});
}

result<object_store*> offload_context::bucket() const {
  if (bucket_ != nullptr) return bucket_;
  return failure(ec::not_ready, "The collection is offloaded to a bucket, but this node has no offload.s3.endpoint");
}

std::string offload_context::object_name(const tenant_id& owner, const object_id& id) const {
  return bucket_->prefix() + "tenants/" + to_string(owner) + "/" + format_uuid(id.bytes) + ".wgo";
}

offload_reply<void> offload_context::enter(tenant_id owner, offload_op op) {
  constexpr std::chrono::milliseconds queue_pause(100);
  const bool grows = op.what == offload_op::step::put_keys;
  log_entry entry;
  entry.owner = owner;
  entry.parts.emplace_back().ops.emplace_back(std::move(op));
  while (true) {
    log_entry attempt = entry;
    const auto done = co_await entries_.enter(std::move(attempt), grows);
    if (done) co_return result<void>();
    if (done.error().code != ec::queue_full) co_return done.error();
    if (const bool goes_on = co_await tasks.sleep(queue_pause); !goes_on) co_return failure(ec::shutting_down);
  }
}

offload_reply<void> offload_context::enter(tenant_id owner, offload_op::step what, object_id object) {
  return enter(owner, offload_op{what, object});
}

offload_reply<tier_record> offload_context::tier_of(tenant_id owner, collection_id collection) {
  return run_blocking(node.rt, owner,
                      [this, owner, collection] { return read_tier(write_overlay(node.kv), owner, collection); });
}

void offload_context::note(std::string_view operation, const tenant_id& owner, const result<void>& outcome) const {
  const auto code = outcome ? ec::ok : outcome.error().code;
  // A write, a deletion, an erasure or a stop has come between.
  if (code == ec::conflict || code == ec::collection_not_found || code == ec::tenant_not_found ||
      code == ec::shutting_down || stopping)
    return;
  operations_.counter({operation, outcome ? "ok" : "error"}).add();
  if (outcome && operation.ends_with("load"))
    log_event(log_level::info, "offload",
              operation == "offload" ? "a collection was offloaded" : "a collection was onloaded",
              {{"tenant", to_string(owner)}});
  if (outcome) return;
  log_event(log_level::warn, "offload", "an operation on an offloaded collection failed",
            {{"operation", operation},
             {"tenant", to_string(owner)},
             {"error", outcome.error().message},
             {"why", outcome.error().log_text}});
}

}  // namespace waggle
