#include "actors/archive/archive_registry.hpp"

#include "actors/client/node_records.hpp"
#include "base/text_out.hpp"
#include "storage/archive/stream_snapshot.hpp"
#include "storage/json/record_reader.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::string_view archive_space = "archive", claim_key = "claim", restore_key = "restore";
constexpr std::array<std::string_view, 3> phase_names{"control", "tenants", "done"};

std::int64_t time_in(record_reader& in, std::string_view name) {
  return in.number_or_none<std::int64_t>(name).value_or(newest_time);
}

void write_time(json_writer& w, std::string_view name, std::int64_t time_ms) {
  if (time_ms != newest_time) w.member(name, time_ms);
}
}  // namespace

put_record_op record_of(const archive_claim& claim) {
  put_record_op op{std::string(archive_space), std::string(claim_key), {}, claim.version};
  json_writer w(op.value);
  w.begin_object().member("token", claim.token).member("previous", claim.previous);
  w.member("timeline", claim.timeline.number).member("began_ms", claim.timeline.began_ms);
  write_time(w, "from_ms", claim.timeline.from_ms);
  w.end_object();
  return op;
}

put_record_op record_of(const archive_restore& restore) {
  put_record_op op{std::string(archive_space), std::string(restore_key), {}, restore.version};
  json_writer w(op.value);
  w.begin_object().member("phase", phase_names[static_cast<std::size_t>(restore.now)]);
  w.member("timeline", restore.timeline).member("lost_ms", restore.lost_ms).member("damaged", restore.damaged);
  write_time(w, "at_ms", restore.at_ms);
  w.end_object();
  return op;
}

put_record_op record_of(const tenant_id& tenant, const pending_tenant& pending) {
  put_record_op op{std::string(pending_tenants_space), to_string(tenant), {}, std::nullopt};
  json_writer w(op.value);
  w.begin_object().member("generation", pending.generation);
  write_time(w, "at_ms", pending.at_ms);
  if (!pending.error.empty()) w.member("error", pending.error);
  w.end_object();
  return op;
}

result<void> archive_registry::load(const kv_store& kv) {
  for (const auto space : {archive_space, pending_tenants_space}) {
    const auto records = node_records::read(kv, space);
    if (!records) return records.error();
    take(*records);
  }
  auto control = stream_snapshot::take(kv, control_stream, {}, {}, system_clock());
  if (!control) return control.error();
  if (auto selected = control->select_changes(); !selected) return selected;
  const auto mark = control->mark().value_or(archive_mark());
  archived_index_ = mark.sequence != 0 ? mark.index.value : 0;
  // Any change in the journal may be a decision.
  control_index_ = decision_index_ = std::max<std::uint64_t>(control->index().value, 1);
  return {};
}

void archive_registry::take(const std::vector<record_change>& changes) {
  for (const auto& change : changes) {
    if (change.space == archive_space || change.space == pending_tenants_space) take_own(change);
    if (change.space == control_mark_space) archived_index_ = change.version;
    if (is_archived_space(change.space)) control_index_ = change.version;
    if (is_decision_space(change.space)) decision_index_ = change.version;
  }
  if (!changes.empty()) changed.notify();
}

void archive_registry::take_own(const record_change& change) {
  record_reader in(change.value.value_or("{}"));
  const std::lock_guard guard(lock_);
  if (tenant_id tenant; parse_uuid(change.key, tenant.bytes)) {
    if (change.value)
      pending_[tenant] = {in.number<std::uint64_t>("generation"), time_in(in, "at_ms"), in.text_or_none("error")};
    else
      pending_.erase(tenant);
    pending_count_ = pending_.size();
  } else if (change.key == claim_key) {
    const archive_timeline timeline{in.number<std::uint64_t>("timeline"), in.number<std::int64_t>("began_ms"),
                                    time_in(in, "from_ms")};
    claim_ = {in.text("token"), in.text("previous"), timeline, change.version};
    timeline_ = timeline.number;
  } else if (change.key == restore_key) {
    restore_ = {in.one_of<archive_restore::phase>("phase", phase_names),
                in.number<std::uint64_t>("timeline"),
                time_in(in, "at_ms"),
                in.number<std::int64_t>("lost_ms"),
                in.texts(in["damaged"]),
                change.version};
    restores_control_ = restore_->now == archive_restore::phase::control;
  }
}

std::optional<archive_claim> archive_registry::claim() const {
  const std::lock_guard guard(lock_);
  return claim_;
}

std::optional<archive_restore> archive_registry::restore() const {
  const std::lock_guard guard(lock_);
  return restore_;
}

std::optional<pending_tenant> archive_registry::pending(const tenant_id& tenant) const {
  if (pending_count_ == 0) return std::nullopt;
  const std::lock_guard guard(lock_);
  const auto found = pending_.find(tenant);
  return found == pending_.end() ? std::nullopt : std::optional(found->second);
}

void archive_registry::each_pending(function_ref<bool(const tenant_id&, const pending_tenant&)> visit) const {
  const std::lock_guard guard(lock_);
  for (const auto& [tenant, pending] : pending_)
    if (!visit(tenant, pending)) return;
}

}  // namespace waggle
