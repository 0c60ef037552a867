#include "storage/backup/cluster_job.hpp"

#include <array>

#include "storage/json/record_reader.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::array<std::string_view, 3> kinds = {"backup", "verify", "restore"};
constexpr std::array<std::string_view, 4> states = {"running", "completed", "failed", "cancelled"};

void write_time(json_writer& w, std::string_view name, std::int64_t ms) {
  w.key(name);
  if (ms == 0)
    w.null();
  else
    w.value(format_rfc3339(ms));
}
}  // namespace

std::string_view name_of(cluster_job_kind kind) { return kinds[static_cast<std::size_t>(kind)]; }

void cluster_job::end_with(const result<void>& outcome, bool cancelled, std::int64_t now_ms) {
  ended_ms = now_ms;
  state = cancelled ? job_state::cancelled : outcome ? job_state::completed : job_state::failed;
  if (state == job_state::completed && kind == cluster_job_kind::backup && missing == 0) succeeded_ms = now_ms;
  if (outcome || cancelled) return;
  error_code = info(outcome.error().code).name;
  error = outcome.error().message;
}

void write_cluster_job(json_writer& w, const cluster_job& job, bool on_record) {
  w.begin_object().member("id", job.id).member("kind", name_of(job.kind)).member("backup_id", job.backup);
  w.member("node_id", std::to_string(job.node)).member("state", states[static_cast<std::size_t>(job.state)]);
  w.key("progress").begin_object().member("tenants_done", job.tenants_done).member("tenants_total", job.tenants);
  w.member("tenants_missing", job.missing).end_object();
  write_time(w, "created_at", job.begun_ms);
  write_time(w, "ended_at", job.ended_ms);
  if (on_record) w.member("created_ms", job.begun_ms).member("ended_ms", job.ended_ms).member("last_success_ms", job.succeeded_ms);
  if (!job.error_code.empty()) w.key("error").begin_object().member("code", job.error_code).member("message", job.error).end_object();
  w.end_object();
}

put_record_op put_cluster_job(const cluster_job& job) {
  std::string text;
  json_writer w(text);
  write_cluster_job(w, job, true);
  return {std::string(cluster_backups_space), std::string(name_of(job.kind)), std::move(text), std::nullopt};
}

result<cluster_job> decode_cluster_job(std::string_view json) {
  record_reader in(json);
  cluster_job job;
  job.id = in.text("id");
  job.kind = in.one_of<cluster_job_kind>("kind", kinds);
  job.backup = in.text("backup_id");
  job.node = std::strtoull(in.text("node_id").c_str(), nullptr, 10);
  job.state = in.one_of<job_state>("state", states);
  job.begun_ms = in.number<std::int64_t>("created_ms");
  job.ended_ms = in.number<std::int64_t>("ended_ms");
  job.succeeded_ms = in.number<std::int64_t>("last_success_ms");
  record_reader progress(in["progress"]);
  job.tenants_done = progress.number<std::uint64_t>("tenants_done");
  job.tenants = progress.number<std::uint64_t>("tenants_total");
  job.missing = progress.number<std::uint64_t>("tenants_missing");
  if (!in["error"].missing()) {
    record_reader why(in["error"]);
    job.error_code = why.text("code");
    job.error = why.text("message");
  }
  return in.finish(std::move(job), "a job on backups of the cluster");
}

}  // namespace waggle
