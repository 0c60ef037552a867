#include "actors/metering/operation_log.hpp"

#include "base/log.hpp"
#include "base/uuid.hpp"

namespace waggle {
namespace {
constexpr std::size_t batch_records_max = 200;
constexpr std::chrono::seconds pause_between{1}, log_retry_delay{5}, log_stop_wait_max{3};

counter_cell& records_counter(metric_registry& metrics, std::string_view outcome) {
  return metrics.family(metric_kind::counter, "waggle_hub_operation_records_total", "Operation records for HiveHub", {"outcome"})
      .counter({outcome});
}
}  // namespace

operation_log::operation_log(runtime& rt, hub_api& hub, std::string service_id, metric_registry& metrics)
    : hub_(hub),
      service_id_(std::move(service_id)),
      taken_(records_counter(metrics, "taken")),
      records_(records_counter(metrics, "dropped")),
      tasks_(rt, "operation_log") {}

void operation_log::add(operation_record record) {
  record.id = new_uuid_v7();
  records_.push(std::move(record));
}

boost::asio::awaitable<void> operation_log::run() {
  const auto ship = [this](const batch& records) { return send(records); };
  for (bool last = false; !last;) {
    last = tasks_.cancelled();
    const bool all = co_await records_.drain(batch_records_max, ship);
    const auto pause = all ? pause_between : log_retry_delay;
    co_await tasks_.sleep(pause);
  }
}

boost::asio::awaitable<bool> operation_log::send(const batch& records) {
  auto body = ship_logs_request(service_id_, records);
  const auto taken = co_await hub_.ship_logs(std::move(body));
  if (taken) taken_.add(records.size());
  co_return taken.has_value();
}

void operation_log::stop() {
  tasks_.stop(log_stop_wait_max);
  if (const auto left = records_.size(); left > 0)
    log_event(log_level::warn, "hub", "HiveHub has not taken all operation records", {{"records", left}});
}

}  // namespace waggle
