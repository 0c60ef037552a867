// The routes below /cluster/backups. Whoever leads group 0 answers them.
#include "actors/cluster_backup/cluster_keeper.hpp"
#include "net/admin/handlers.hpp"

namespace waggle::rest {
namespace {
result<http_response> begun(const result<cluster_job>& job, int status = 202) {
  if (!job) return job.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("job");
  write_cluster_job(w, *job);
  w.end_object();
  return json_response(std::move(out), status);
}

void write_summary(json_writer& w, const cluster_summary& one) {
  w.member("id", one.id).member("cluster", one.cluster).member("created_at", format_rfc3339(one.created_ms));
  w.member("tenant_count", one.tenants).member("tenants_missing", one.missing).member("vector_count", one.points).member("size_bytes", one.bytes).member("node_id", std::to_string(one.node));
}
}  // namespace

answer list_cluster_backups(cluster_backup_context& c) {
  if (!c.cluster_backups) co_return failure(ec::backup_disabled);
  auto& keeper = *c.cluster_backups;
  const auto all = co_await keeper.list();
  if (!all) co_return all.error();
  const auto jobs = co_await keeper.jobs();
  if (!jobs) co_return jobs.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("backups").begin_array();
  for (const auto& one : all->backups) {
    w.begin_object();
    write_summary(w, one);
    w.end_object();
  }
  w.end_array().key("jobs").begin_array();
  for (const auto& job : *jobs) write_cluster_job(w, job);
  w.end_array().key("silent_nodes").begin_array();
  for (const auto node : all->silent) w.value(std::to_string(node));
  w.end_array().key("schedule").begin_object().member("every_hours", keeper.config().every_hours).member("keep", keeper.config().keep);
  w.member("overdue", keeper.overdue()).end_object().end_object();
  co_return json_response(std::move(out));
}

answer create_cluster_backup(cluster_backup_context& c) {
  if (!c.cluster_backups) co_return failure(ec::backup_disabled);
  std::string key(c.scope.request_key());
  const auto job = co_await c.cluster_backups->begin_backup(std::move(key));
  co_return begun(job);
}

answer show_cluster_backup(cluster_backup_context& c) {
  if (!c.cluster_backups) co_return failure(ec::backup_disabled);
  std::string id(c.scope.path_value(0));
  const auto there = co_await c.cluster_backups->find(std::move(id));
  if (!there) co_return there.error();
  const auto& m = there->manifest;
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_summary(w, {m.id, m.cluster, m.created_ms, m.tenants.size(), m.points(), m.bytes(), m.missing(), there->node});
  w.key("tenants").begin_array();
  for (const auto& tenant : m.tenants) write_saved_tenant(w, tenant);
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

answer delete_cluster_backup(cluster_backup_context& c) {
  if (!c.cluster_backups) co_return failure(ec::backup_disabled);
  std::string id(c.scope.path_value(0));
  const auto gone = co_await c.cluster_backups->remove(std::move(id));
  if (!gone) co_return gone.error();
  std::string out;
  json_writer(out).begin_object().member("message", "The backup is deleted").end_object();
  co_return json_response(std::move(out));
}

answer verify_cluster_backup(cluster_backup_context& c) {
  if (!c.cluster_backups) co_return failure(ec::backup_disabled);
  std::string id(c.scope.path_value(0));
  const auto job = co_await c.cluster_backups->begin_verify(std::move(id));
  co_return begun(job);
}

answer restore_cluster_backup(cluster_backup_context& c) {
  if (!c.cluster_backups) co_return failure(ec::backup_disabled);
  std::string id(c.scope.path_value(0));
  const auto job = co_await c.cluster_backups->begin_restore(std::move(id));
  co_return begun(job);
}

answer cancel_cluster_backup(cluster_backup_context& c) {
  if (!c.cluster_backups) co_return failure(ec::backup_disabled);
  const auto job = co_await c.cluster_backups->cancel();
  constexpr int ok = 200;
  co_return begun(job, ok);
}

}  // namespace waggle::rest
