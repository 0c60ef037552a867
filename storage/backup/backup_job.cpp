#include "storage/backup/backup_job.hpp"

#include <algorithm>
#include <array>

#include "base/checksum.hpp"
#include "base/uuid.hpp"
#include "storage/json/record_reader.hpp"

namespace waggle {
namespace {
constexpr std::array<std::string_view, 2> kinds = {"backup", "restore"};
constexpr std::array<std::string_view, 4> states = {"running", "completed", "failed", "cancelled"};

std::string_view name_of(backup_job_kind kind) { return kinds[static_cast<std::size_t>(kind)]; }
std::string_view name_of(job_state state) { return states[static_cast<std::size_t>(state)]; }
std::string_view outcome_name(backup_job_kind kind) { return kind == backup_job_kind::backup ? "backup" : "restore_result"; }

void write_backup_id(json_writer& w, const std::string& id) {
  w.key("backup_id");
  if (id.empty())
    w.null();
  else
    w.value(id);
}

void write_time(json_writer& w, std::string_view name, std::int64_t ms) {
  w.key(name);
  if (ms == 0)
    w.null();
  else
    w.value(format_rfc3339(ms));
}
}  // namespace

void write_restore_report(json_writer& w, const restore_report& report) {
  w.begin_object();
  write_backup_id(w, report.backup_id);
  if (report.backup_id.empty()) w.member("lsn", report.lsn);
  if (report.snapshots_kept > 0) w.member("snapshots_kept", report.snapshots_kept);
  if (const auto& graph = report.graph) {
    w.key("graph").begin_object().member("verified", graph->error.empty());
    if (graph->error.empty())
      w.member("nodes", graph->nodes).member("relationships", graph->relationships);
    else
      w.member("error", graph->error);
    w.end_object();
  }
  w.member("collections_restored", report.restored);
  w.member("collections_skipped", report.skipped).member("vectors_restored", report.vectors).member("errors", report.errors).end_object();
}

std::string sentence_of(const restore_report& report) {
  auto text = "Restored " + std::to_string(report.restored.size()) + " collections with " + std::to_string(report.vectors) + " vectors";
  if (!report.errors.empty()) text += " with " + std::to_string(report.errors.size()) + " errors";
  return text;
}

void backup_job::end_with(const backup_record& made, std::int64_t now_ms) {
  state = job_state::completed;
  ended_ms = now_ms;
  outcome.clear();
  json_writer w(outcome);
  write_backup(w, made);
}

void backup_job::end_with(const restore_report& report, std::int64_t now_ms) {
  state = report.errors.empty() ? job_state::completed : job_state::failed;
  ended_ms = now_ms;
  outcome.clear();
  json_writer w(outcome);
  write_restore_report(w, report);
  if (report.errors.empty()) return;
  error_code = info(ec::backup_restore_error).name;
  error = sentence_of(report);
}

void backup_job::end_with(const failure& why, bool cancelled, std::int64_t now_ms) {
  state = cancelled ? job_state::cancelled : job_state::failed;
  ended_ms = now_ms;
  if (cancelled) return;
  const auto shown = told(why, kind == backup_job_kind::backup ? ec::backup_create_error : ec::backup_restore_error);
  error_code = info(shown.code).name;
  error = shown.message;
}

backup_job job_made_of(const backup_record& backup) {
  backup_job job{.id = backup.id, .user = backup.user, .backup_id = backup.id, .collections = backup.collections, .begun_ms = backup.created_ms};
  job.points = backup.vectors;
  if (backup.status != backup_status::creating) job.end_with(backup, backup.created_ms);
  return job;
}

void write_job(json_writer& w, const backup_job& job) {
  const auto done = job.state == job_state::completed ? job.points : std::min(job.points_done, job.points);
  w.begin_object().member("id", job.id).member("user_id", to_string(job.user)).member("kind", name_of(job.kind)).member("state", name_of(job.state));
  write_backup_id(w, job.backup_id);
  w.member("collections", job.collections);
  w.key("progress").begin_object().member("points_done", done).member("points_total", job.points).end_object();
  write_time(w, "created_at", job.begun_ms);
  write_time(w, "ended_at", job.ended_ms);
  if (!job.outcome.empty()) w.member_raw(outcome_name(job.kind), job.outcome);
  if (!job.error_code.empty()) w.key("error").begin_object().member("code", job.error_code).member("message", job.error).end_object();
  w.end_object();
}

std::string encode_job(const backup_job& job) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("id", job.id).member("user", to_string(job.user)).member("kind", name_of(job.kind)).member("state", name_of(job.state));
  w.member("backup_id", job.backup_id).member("collections", job.collections).member("begun_ms", job.begun_ms).member("ended_ms", job.ended_ms);
  w.member("points", job.points).member("outcome", job.outcome).member("error_code", job.error_code).member("error", job.error).end_object();
  return out;
}

result<backup_job> decode_job(std::string_view json) {
  record_reader r(json);
  backup_job job;
  job.id = r.text("id");
  job.user = r.tenant("user");
  job.kind = r.one_of<backup_job_kind>("kind", kinds);
  job.state = r.one_of<job_state>("state", states);
  job.backup_id = r.text("backup_id");
  job.collections = r.texts(r["collections"]);
  job.begun_ms = r.number<std::int64_t>("begun_ms");
  job.ended_ms = r.number<std::int64_t>("ended_ms");
  job.points = r.number<std::uint64_t>("points");
  job.outcome = r.text_or_none("outcome");
  job.error_code = r.text_or_none("error_code");
  job.error = r.text_or_none("error");
  return r.finish(std::move(job), "a job");
}

std::string job_id_of(const tenant_id& user, std::string_view request_key) {
  if (request_key.empty()) return new_uuid_v4();
  const auto digest = sha256(to_string(user).append(request_key));
  std::array<std::uint8_t, 16> id;
  std::copy_n(digest.begin(), id.size(), id.begin());
  id[6] = static_cast<std::uint8_t>((id[6] & 0x0f) | 0x40);  // a UUIDv4 by its form (RFC 9562 §5.4)
  id[8] = static_cast<std::uint8_t>((id[8] & 0x3f) | 0x80);
  return format_uuid(id);
}

std::string jobs_space(const tenant_id& user) { return "jobs/" + to_string(user); }

}  // namespace waggle
