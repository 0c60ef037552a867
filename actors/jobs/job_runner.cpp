#include "actors/jobs/job_runner.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <map>
#include <set>

#include "actors/protocol/interfaces.hpp"
#include "actors/runtime/supervised.hpp"

namespace waggle {

/// What outlives an incarnation of a runner. Guarded by `state::lock`.
struct job_supervisor::child {
  std::optional<supervised<job_runner_actor>> runner;
  std::vector<job_handle> jobs;
  job_runner_actor listener;  ///< the incarnation that has read `jobs`, and is told of each change
  bool restarting = false;
};

struct job_supervisor::state : std::enable_shared_from_this<state> {
  explicit state(runtime& owner) : rt(owner) {}
  /// Returns `job`, or with `join` an earlier job of its slot.
  job_handle add(const job_handle& job, bool join);
  void announce(const job_handle& job);
  void end(const job_handle& job);

  runtime& rt;
  std::atomic<bool> stopped{false};
  std::mutex lock;
  std::map<tenant_id, std::shared_ptr<child>> children;
};

class job_runner final : public job_runner_actor::base {
 public:
  job_runner(caf::actor_config& config, std::shared_ptr<job_supervisor::state> supervisor,
             std::weak_ptr<job_supervisor::child> entry, task_group tasks)
      : job_runner_actor::base(config),
        supervisor_(std::move(supervisor)),
        entry_(std::move(entry)),
        tasks_(std::move(tasks)) {}

  behavior_type make_behavior() override {
    // The jobs that hold a slot come first, so that they keep it.
    std::vector<job_handle> waiting;
    for (const auto& job : register_as(job_runner_actor(this))) {
      if (job->phase_ == phase::claimed)
        update(job);
      else
        waiting.push_back(job);
    }
    for (const auto& job : waiting) update(job);
    return {[this](const job_handle& job) { update(job); }};
  }

  void on_exit() override {
    tasks_.cancel();  // first, so that no attempt starts after its interruption
    for (const auto& job : running_) job->interrupt();
    // The restart waits for the attempts, so none of them may wait for the restart.
    for (const auto& job : register_as({}))
      if (job->preempts_ && job->phase_ < phase::claimed) job->advance(phase::refused);
    running_.clear();
    queues_.clear();
  }

  const char* name() const override { return "job_runner"; }

 private:
  using phase = durable_job::phase;

  std::vector<job_handle> register_as(job_runner_actor listener) {
    const auto entry = entry_.lock();
    if (!entry) return {};
    const std::lock_guard guard(supervisor_->lock);
    entry->restarting = !listener;
    std::swap(entry->listener, listener);
    return entry->jobs;
  }

  /// Idempotent, because a new incarnation may hear of a change twice.
  void update(const job_handle& job) {
    auto& queue = queues_[job->slot];
    if (std::ranges::find(queue, job) == queue.end()) queue.push_back(job);
    const auto gone = [](const job_handle& one) { return one->phase_ > phase::claimed; };
    if (std::ranges::any_of(queue, [&gone](const job_handle& one) { return one->preempts_ && !gone(one); }))
      for (const auto& other : queue) {
        if (other->preempts_) continue;
        if (other->phase_ == phase::claimed)
          other->abort();
        else if (!other->has_body_)
          other->advance(phase::refused);
      }
    std::erase_if(queue, gone);
    std::erase_if(running_, gone);
    if (queue.empty()) return;
    const auto& holder = queue.front();
    holder->advance(phase::claimed);
    job->advance(phase::queued);
    if (holder->has_body_ && !gone(holder) && running_.insert(holder).second)
      tasks_.supervise([supervisor = supervisor_, holder, tasks = tasks_]() -> task_group::task {
        if (const bool finished = co_await holder->attempt(tasks); finished) supervisor->end(holder);
      });
  }

  const std::shared_ptr<job_supervisor::state> supervisor_;
  const std::weak_ptr<job_supervisor::child> entry_;
  const task_group tasks_;
  std::map<job_slot, std::vector<job_handle>> queues_;  ///< the first of each holds the slot
  std::set<job_handle> running_;
};

job_handle job_supervisor::state::add(const job_handle& job, bool join) {
  std::unique_lock guard(lock);
  if (stopped) {
    job->advance(durable_job::phase::ended);
    return job;
  }
  const auto [place, is_new] = children.try_emplace(job->slot.owner, std::make_shared<child>());
  const auto entry = place->second;
  for (const auto& other : entry->jobs)
    if (join && other->slot == job->slot) return other;
  entry->jobs.push_back(job);
  if (job->preempts_ && entry->restarting) job->advance(durable_job::phase::refused);
  if (is_new)
    entry->runner.emplace(rt, "job_runner",
                          [self = shared_from_this(), weak = std::weak_ptr(entry)](const task_group& tasks) {
                            return self->rt.system().spawn<job_runner>(self, weak, tasks);
                          });
  guard.unlock();
  if (is_new)
    entry->runner->start();
  else
    announce(job);
  return job;
}

void job_supervisor::state::announce(const job_handle& job) {
  std::unique_lock guard(lock);
  const auto found = children.find(job->slot.owner);
  if (found == children.end()) return;
  const auto listener = found->second->listener;
  guard.unlock();
  if (listener) caf::anon_send(listener, job);
}

void job_supervisor::state::end(const job_handle& job) {
  job->body_ = nullptr;
  std::shared_ptr<child> idle;
  {
    const std::lock_guard guard(lock);
    if (const auto found = children.find(job->slot.owner); found != children.end()) {
      std::erase(found->second->jobs, job);
      if (found->second->jobs.empty()) idle = children.extract(found).mapped();
    }
    job->advance(durable_job::phase::ended);
  }
  if (idle)
    idle->runner->stop({});
  else
    announce(job);
}

job_supervisor::job_supervisor(runtime& rt) : state_(std::make_shared<state>(rt)), scans_(rt, "job_recovery") {}

boost::asio::awaitable<job_claim> job_supervisor::claim(job_slot slot, wait_time patience, std::string id) {
  return await_slot(std::make_shared<durable_job>(slot, std::move(id), false), patience);
}

boost::asio::awaitable<job_claim> job_supervisor::preempt(job_slot slot, wait_time patience) {
  return await_slot(std::make_shared<durable_job>(slot, "", true), patience);
}

boost::asio::awaitable<job_claim> job_supervisor::await_slot(job_handle job, wait_time patience) {
  using phase = durable_job::phase;
  job_claim claimed(job.get(), [self = state_, job](durable_job*) {
    if (!job->has_body_) self->end(job);
  });
  state_->add(job, false);
  auto granted = job->changed_.wait([&job] { return job->phase_ > phase::queued || job->stopped(); }, patience);
  co_await std::move(granted);
  // Even a claim without patience gets a free slot.
  auto answered =
      job->changed_.wait([&job] { return job->phase_ > phase::requested || job->stopped(); }, std::chrono::seconds(5));
  co_await std::move(answered);
  if (job->phase_ != phase::claimed) claimed = nullptr;
  co_return claimed;
}

job_handle job_supervisor::run(const job_claim& claimed, job_body body) {
  claimed->body_ = std::move(body);
  claimed->has_body_ = true;
  state_->announce(claimed);
  return claimed;
}

job_handle job_supervisor::join_or_run(job_slot slot, job_body body) {
  const auto job = std::make_shared<durable_job>(slot, "", false);
  job->body_ = std::move(body);
  job->has_body_ = true;
  return state_->add(job, true);
}

job_handle job_supervisor::find(job_slot slot) const {
  const std::lock_guard guard(state_->lock);
  if (const auto found = state_->children.find(slot.owner); found != state_->children.end())
    for (const auto& job : found->second->jobs)
      if (job->slot == slot && job->phase_ == durable_job::phase::claimed) return job;
  return nullptr;
}

std::vector<job_handle> job_supervisor::all() const {
  std::vector<job_handle> jobs;
  const std::lock_guard guard(state_->lock);
  for (const auto& [owner, entry] : state_->children) jobs.insert(jobs.end(), entry->jobs.begin(), entry->jobs.end());
  return jobs;
}

void job_supervisor::resume(job_class type, wait_time interval, scan unfinished, job_body body) {
  scans_.supervise(
      [this, type, interval, unfinished = std::move(unfinished), body = std::move(body)]() -> task_group::task {
        do {
          const auto owners = co_await unfinished();
          for (const auto& owner : owners) join_or_run({type, owner}, body);
        } while (co_await scans_.sleep(interval));
      });
}

void job_supervisor::stop() {
  scans_.cancel();
  std::unique_lock guard(state_->lock);
  state_->stopped = true;
  const auto children = std::exchange(state_->children, {});
  for (const auto& [owner, entry] : children)
    for (const auto& job : entry->jobs) job->abort();
  guard.unlock();
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  for (const auto& [owner, entry] : children)
    entry->runner->stop(std::chrono::duration_cast<wait_time>(deadline - std::chrono::steady_clock::now()));
}

const std::atomic<bool>& job_supervisor::stop_flag() const { return state_->stopped; }

}  // namespace waggle
