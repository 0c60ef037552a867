// Backups and restores at work: asked for and cancelled.
#include <algorithm>

#include "actors/backup/backup_service.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/requests.hpp"

namespace waggle::rest {
using namespace backup_requests;

namespace {
http_response one_job(std::string_view message, const backup_job& job, int status = 200) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("message", message).key("job");
  write_job(w, job);
  w.end_object();
  return json_response(std::move(out), status);
}

std::string_view job_status_text(const backup_job& job) {
  switch (job.state) {
    case job_state::running: return "The job is running";
    case job_state::completed: return "The job is done";
    case job_state::failed: return "The job has failed";
    case job_state::cancelled: return "The job was cancelled";
  }
  return {};
}

boost::asio::awaitable<result<backup_job>> job_of_path(tenant_backup_context& c) {
  if (auto own = check_user(c, c.http().parameter("user_id"), ec::job_not_found); !own) co_return own.error();
  auto job = co_await c.backups->journal.find_job(c.scope.who().tenant(), c.scope.path_value(0));
  if (job && !may_use(c, job->collections)) co_return failure(ec::job_not_found);
  co_return job;
}
}  // namespace

bool backup_requests::wants_job(const http_request& http) {
  auto rest = http.header("Prefer").value_or("");
  while (!rest.empty()) {
    auto one = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), one.size() + 1));
    one.remove_prefix(std::min(one.size(), one.find_first_not_of(" \t")));
    if (equals_ignoring_case(one.substr(0, one.find_first_of("; \t")), "respond-async")) return true;
  }
  return false;
}

http_response backup_requests::begun(const backup_job& job) {
  auto out = one_job(job.state == job_state::running ? "The job has started" : job_status_text(job), job, 202);
  out.headers = {{"Location", "/hub/jobs/" + job.id}, {"Preference-Applied", "respond-async"}};
  return out;
}

answer list_backup_jobs(tenant_backup_context& c) {
  if (auto own = check_user(c, c.http().parameter("user_id"), ec::job_not_found); !own) co_return own.error();
  const auto all = co_await c.backups->journal.jobs(c.scope.who().tenant());
  if (!all) co_return all.error();
  std::string list;
  json_writer w(list);
  std::size_t count = 0;
  w.begin_array();
  for (const auto& job : *all) {
    if (!may_use(c, job.collections)) continue;
    write_job(w, job);
    ++count;
  }
  w.end_array();
  std::string out;
  json_writer(out).begin_object().member("success", true).member("message", "Found " + std::to_string(count) + " jobs")
      .member_raw("jobs", list).end_object();
  co_return json_response(std::move(out));
}

answer get_backup_job(tenant_backup_context& c) {
  const auto job = co_await job_of_path(c);
  if (!job) co_return job.error();
  co_return one_job(job_status_text(*job), *job);
}

answer cancel_backup_job(tenant_backup_context& c) {
  const auto job = co_await job_of_path(c);
  if (!job) co_return job.error();
  const auto now = co_await c.backups->journal.cancel(c.scope.who().tenant(), job->id, c.scope.deadline_ms() - 100);
  if (!now) co_return now.error();
  co_return one_job(now->state == job_state::running ? "The job is being cancelled" : job_status_text(*now), *now);
}

}  // namespace waggle::rest
