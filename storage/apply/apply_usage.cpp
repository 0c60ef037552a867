// A tenant's account: what an entry does to it, and the state machine's operations on it.
#include "base/clock.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/embedding_usage.hpp"
#include "storage/apply/reported.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/usage_history.hpp"
#include "storage/kv/tenant_route.hpp"

namespace waggle {
namespace {
using kv_family::meta;
}

void state_machine::runner::refuse_growth(quota_type type, std::uint64_t limit, std::uint64_t used, std::uint64_t requested,
                                          std::uint64_t bytes_requested) {
  quota_refusal why{type, limit, used, requested};
  why.entitlement_expired = entry_.limits.no_growth;
  why.bytes_limit = entry_.limits.bytes.value_or(0);
  why.bytes_used = tenant_->now.bytes;
  why.bytes_requested = bytes_requested;
  (void)refuse(ec::quota_exceeded);
  out_.quota = why;
}

bool state_machine::runner::may_grow(holding held, holding more, holding unleased) {
  const auto& limits = entry_.limits;
  const auto points_max = limits.no_growth ? held.points : limits.points, bytes_max = limits.no_growth ? held.bytes : limits.bytes;
  const auto fits = [&](holding taken, holding by) {
    if (by.points > 0 && points_max && taken.points + by.points > *points_max)
      refuse_growth(quota_type::vector_count, *points_max, held.points, more.points, more.bytes);
    else if (by.bytes > 0 && bytes_max && taken.bytes + by.bytes > *bytes_max)
      refuse_growth(quota_type::storage, *bytes_max, held.bytes, more.bytes, more.bytes);
    return out_.code == ec::ok;
  };
  if (!fits(held, more)) return false;
  if (!fits(held + tenant_->leased, unleased)) out_.quota->leased = true;
  return out_.code == ec::ok;
}

result<std::uint64_t> state_machine::runner::limited_points() const {
  std::uint64_t points = 0;
  if (!entry_.limits.collection_points || !collection_ || about_graph()) return points;
  for (std::uint32_t s = 0; s < collection_->config.shard_count; ++s) {
    const auto counters = tx_.counters(*collection_, shard_id(s));
    if (!counters) return counters.error();
    points += counters->points;
  }
  return points;
}

result<void> state_machine::runner::check_collection_limit() {
  const auto points = limited_points();
  if (!points) return points.error();
  // What was built aside is measured against the collection that it replaces.
  const auto before = took_place_ ? out_.deleted : points_before_;
  if (const auto& most = entry_.limits.collection_points; most && *points > *most && *points > before)
    refuse_growth(quota_type::vector_count, *most, before, *points - before, out_.bytes_added);
  return {};
}

void state_machine::runner::settle(bool catalog) {
  auto& account = tenant_->now;
  const auto& limits = entry_.limits;
  // What shrinks in the end passes, however full the tenant is.
  const auto growth = holding{out_.inserted, out_.bytes_added}.beyond({out_.deleted, out_.bytes_freed});
  if (!is_told_ && !may_grow({account.points, account.bytes}, growth, growth)) return;

  const auto before = account.total;
  account.points += out_.inserted - out_.deleted;
  account.bytes += out_.bytes_added - out_.bytes_freed;
  account.total.vectors_inserted += out_.inserted;
  account.total.vectors_deleted += out_.deleted;
  account.total.storage_added += out_.bytes_added;
  account.total.storage_freed += out_.bytes_freed;
  if (!is_annex(entry_.owner)) account.total.models += embedding_usage(without_failed(entry_.embedded, out_));
  account.total.models += told_models_;
  // What is kept of the past is known by its position.
  if (!(account.total == before) || catalog || !tx_.history.empty()) {
    ++account.position;
    tenant_->in_current_format = entry_.in_current_format;
    account.time_ms = entry_.time_ms;
  }
  // HiveHub's last word stays with the tenant, also when it is that there are no limits.
  if (limits.said_ms == 0) return;
  const auto graph = commits_graph_ ? limits.graph : tenant_->limits.graph;
  tenant_->limits = limits;
  tenant_->limits.graph = graph;
  tenant_->limits.no_growth = false;
}

result<void> state_machine::runner::operator()(const count_reads_op& op) {
  const auto month = utc_month(entry_.time_ms);
  tx_.counted_reads = true;
  for (const auto& line : op.lines) {
    if (machine_.residences_.is_away(line.tenant)) {
      out_.ids.push_back(to_string(line.tenant));
      continue;
    }
    const bool is_background = line.total_cpu_us != 0 && line.requests + line.searches + line.cpu_us + line.bytes_in + line.bytes_out == 0 && !line.models.any();
    // The work of an erasure must not bring the tenant's database back.
    if (is_background && tx_.overlay.tenants_apart()) {
      const auto dropped = tx_.overlay.get(meta, tenant_route::dropped_key(line.tenant));
      if (!dropped) return dropped.error();
      if (*dropped) continue;
    }
    auto counts = machine_.may_count(tx_, line.tenant);
    if (!counts) return counts.error();
    if (!*counts) continue;
    auto tenant = tx_.tenant(line.tenant);
    if (!tenant) return tenant.error();
    auto& record = **tenant;
    if (usage_history::may_begin_day(entry_, record) && !is_annex(line.tenant)) {
      auto after = record.now;
      after.total.api_requests += line.requests;
      const auto dated = usage_history::count_in_day(tx_.overlay, line.tenant, entry_.time_ms, record.now, after);
      // Damage in one tenant's own database must not stop the counting of the others.
      if (!dated && (!tx_.overlay.tenants_apart() || line.tenant.is_nil())) return dated;
      if (!dated) machine_.kv_.keep_out(line.tenant);
    }
    record.now.total.total_cpu_us += line.total_cpu_us;
    // Background work is reported with the tenant's next request, so that an idle tenant has no reports.
    if (is_background) continue;
    record.now.total.search_count += line.searches;
    record.now.total.api_requests += line.requests;
    record.now.total.cpu_us += line.cpu_us;
    record.now.total.bytes_in += line.bytes_in;
    record.now.total.bytes_out += line.bytes_out;
    record.now.total.models += line.models;
    ++record.now.position;
    record.in_current_format = entry_.in_current_format;
    record.now.time_ms = entry_.time_ms;
    if (record.month != month) record.month_requests = 0;
    record.month = month;
    record.month_requests += line.requests;
  }
  return {};
}

result<void> state_machine::runner::operator()(const begin_report_op& op) {
  if (tenant_->reporting) return {};
  if (op.mark.empty()) return begin_report_here();
  const auto mark = decode_mark(op.mark);
  if (!mark) return refuse(ec::bad_request, "The usage mark can't be read");
  const auto& now = tenant_->now;
  if (mark->position <= tenant_->reported.position || mark->position > now.position) return {};
  // What was deleted since must not leave its name here: it is taken again.
  if (mark->total.collections_deleted != now.total.collections_deleted) return {};
  tenant_->reporting = *mark;
  tx_.overlay.put(meta, tenant_route::reported_key(entry_.owner, mark->position), op.held);
  return {};
}

/// As entries of before version 4 mean it: the list is made here, from the batch and the store.
result<void> state_machine::runner::begin_report_here() {
  if (tenant_->now.position <= tenant_->reported.position) return {};
  const auto counted = [this](const collection_record& c, shard_id s) { return tx_.counters(c, s); };
  auto held = collections_held(tx_.overlay, keys_, counted);
  if (!held) return held.error();
  tenant_->reporting = tenant_->now;
  tx_.overlay.put(meta, tenant_route::reported_key(entry_.owner, tenant_->now.position), encode_reported(*held));
  return {};
}

result<void> state_machine::runner::operator()(const end_report_op& op) {
  if (!tenant_->reporting || tenant_->reporting->position != op.position) return {};
  tenant_->reported = *tenant_->reporting;
  tenant_->reporting.reset();
  return forget_reported(tx_.overlay, entry_.owner, op.position);
}

result<void> state_machine::runner::operator()(const hold_backups_op& op) {
  auto& held = tenant_->backup_bytes;
  if (op.bytes > held)
    out_.bytes_added = op.bytes - held;
  else
    out_.bytes_freed = held - op.bytes;
  held = op.bytes;
  return {};
}

result<void> state_machine::runner::keep_lists() {
  for (const auto& part : entry_.parts)
    for (const auto& op : part.ops) {
      if (const auto* begin = std::get_if<begin_report_op>(&op)) {
        if (const auto mark = decode_mark(begin->mark))
          tx_.overlay.put(meta, tenant_route::reported_key(entry_.owner, mark->position), begin->held);
      } else if (const auto* end = std::get_if<end_report_op>(&op)) {
        if (auto forgotten = forget_reported(tx_.overlay, entry_.owner, end->position); !forgotten) return forgotten;
      } else if (std::holds_alternative<erase_tenant_op>(op)) {
        auto kept = nameless_reported(tx_.overlay, entry_.owner);
        if (!kept) return kept.error();
        for (auto& [key, bytes] : *kept) tx_.overlay.put(meta, key, std::move(bytes));
      }
    }
  return {};
}

}  // namespace waggle
