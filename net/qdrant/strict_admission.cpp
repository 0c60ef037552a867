#include "net/qdrant/strict_admission.hpp"

#include "base/clock.hpp"
#include "net/qdrant/strict_checks.hpp"

namespace waggle::qdrant {
namespace {

result<void> take_rate_tokens(collection_rates& rates, const ops::open_collection& in, const strict_request& request) {
  const bool writes = std::holds_alternative<strict_writes>(request);
  const auto per_minute = writes ? in.schema->strict()->writes_per_minute : in.schema->strict()->reads_per_minute;
  if (per_minute == 0) return {};
  const auto& record = in.reader->record();
  return rates.take({record.owner, record.id}, {writes, per_minute}, rate_tokens(request), system_clock().steady_us());
}

stored_size stored_size_of(const collection_config& config, const shard_counters& now) {
  const auto vector_bytes =
      config.has_new_vector_kinds() ? now.bytes - now.payload_bytes : now.points * config.dimension * sizeof(float);
  return {now.points, vector_bytes, now.payload_bytes};
}

}  // namespace

ops::reply<void> admit_strictly(handler_context& c, const ops::open_collection& in, const strict_request& request,
                                std::uint64_t timeout_s) {
  if (in.schema->strict() == nullptr) co_return result<void>();
  const strict_checks strict(*in.schema);
  if (auto fine = strict.check_timeout(timeout_s); !fine) co_return fine;
  auto checking = c.db.take_in(c.scope, [&] { return strict.check(request, in.vectors); });
  if (auto fine = co_await std::move(checking); !fine) co_return fine;
  co_return take_rate_tokens(*c.rates, in, request);
}

ops::reply<void> check_strict_size(ops::context& c, const ops::open_collection& in, const ops::write_request& write) {
  if (in.schema->strict() == nullptr) co_return result<void>();
  const strict_checks strict(*in.schema);
  if (!strict.limits_growth(write)) co_return result<void>();
  auto measuring = c.db.summarize(c.scope, in.reader);
  const auto summary = co_await std::move(measuring);
  if (!summary) co_return summary.error();
  co_return strict.check_size(write, stored_size_of(in.config(), summary->counters));
}

}  // namespace waggle::qdrant
