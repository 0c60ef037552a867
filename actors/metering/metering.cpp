#include "actors/metering/metering.hpp"

namespace waggle {

metering::metering(const parts& with)
    : limits(with.config, with.overrides, with.hub_plans, with.node.accounts, with.roll, with.node.time),
      ledgers({with.node.rt, with.node.time, with.book.groups(), limits, with.node.accounts, with.roll, meter,
               with.move_epoch}),
      writer(with.node.rt, with.book, meter, ledgers, with.node.accounts, with.config.tenancy.idle_hibernate_seconds),
      at_hub(with.node.rt, with.book, with.records, with.node.time),
      archive(with.node, with.peers, with.book, with.roll, writer,
              {with.config.metering.retain_days, with.config.metering.report_retain_days}),
      with_(with),
      recount_(with.node.rt, with.node.kv, with.node.time, with.metrics) {}

void metering::connect(hub_api& hub, const ledger_identity& identity, const erasure_of& erased) {
  auto& rt = with_.node.rt;
  const auto& config = with_.config.hub;
  hub.remember_in(at_hub);
  limits.connect(hub);
  if (!config.check_quota_path.empty()) adviser = std::make_unique<growth_adviser>(hub);
  if (!config.ship_logs_path.empty())
    operations =
        std::make_unique<operation_log>(rt, hub, service_id_of(identity.cluster_id, identity.node_id), with_.metrics);
  const auto overdue_ms = config.usage_report_interval_seconds * 2 * 1000;
  unacked = std::make_unique<unacked_usage>(with_.node.time, overdue_ms, with_.config.metrics.tenant_labels != "none",
                                            with_.metrics);
  rounds_.emplace(reporting_services{rt, hub, with_.book, with_.roll, with_.node.time, config, identity, erased,
                                     *unacked, at_hub, archive},
                  writer, with_.records);
}

result<void> metering::start() {
  writer.start();
  recount_.start();
  archive.start();
  if (operations) operations->start();
  return rounds_ ? rounds_->start() : result<void>();
}

void metering::stop() {
  recount_.stop();
  archive.stop();
  writer.stop();
  if (rounds_) rounds_->stop();
  if (operations) operations->stop();
}

}  // namespace waggle
