#pragma once
// Clients: each asks one thing at a time, of any member, again with the same request id until it has an answer or gives up.
#include <functional>
#include <memory>

#include "control_plane.hpp"

namespace waggle::sim {

struct question;

class clients {
 public:
  clients(timeline& time, network& net, truth& log, const control_plane& homes, mutant with) : time_(time), net_(net), log_(log), homes_(homes), with_(with) {}

  /// Each tenant gets its collection.
  void begin(const group_layout& layout, std::function<void()> done);
  /// So many go to work until `operations` are done in all.
  void work(int count, std::int64_t operations, std::int64_t pause_us_max);
  /// One write of each tenant, which must succeed.
  void finish(std::function<void()> done);

  bool idle() const { return at_work_ == 0; }
  const std::vector<tenant_id>& tenants() const { return tenants_; }
  std::int64_t operations() const { return done_; }
  std::int64_t unanswered() const { return unanswered_; }
  std::int64_t staged() const { return staged_; }
  std::uint64_t history() const { return history_; }
  static constexpr std::uint64_t points_max = 7;  ///< a tenant's quota

 private:
  using asked = std::shared_ptr<question>;
  void next();
  asked make(const tenant_id& who);
  void create(std::size_t tenant, std::function<void()> done);
  void begin_write(question& q, operation op);
  void begin_staged_write(question& q, bool deletes);
  void finish_staged_writes();
  void ask(const asked& q);
  void serve(member& by, const asked& q, std::uint64_t attempt, bool forwarded);
  void serve_read(member& by, const asked& q, std::uint64_t attempt, std::int64_t arrived_us);
  void answer(const asked& q, std::uint64_t attempt, std::function<bool()> take);
  bool take_outcome(question& q, const result<write_outcome>& outcome);
  void end(question& q, std::uint64_t what, const write_outcome* outcome = nullptr);

  timeline& time_;
  network& net_;
  truth& log_;
  const control_plane& homes_;
  const mutant with_;
  std::vector<tenant_id> tenants_;
  std::int64_t pause_us_max_ = 0, left_ = 0, done_ = 0, unanswered_ = 0, staged_ = 0;
  int at_work_ = 0;
  std::uint64_t values_ = 0, history_ = 14695981039346656037u;
};

}  // namespace waggle::sim
