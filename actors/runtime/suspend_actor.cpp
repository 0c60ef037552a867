#include "actors/runtime/suspend_actor.hpp"

#include <caf/actor_cast.hpp>
#include <caf/scheduled_actor.hpp>
#include <memory>

#include "actors/runtime/runtime.hpp"

namespace waggle {
namespace {

/// Answers when the job is destroyed, so also if it never ran.
class actor_resumer {
 public:
  actor_resumer(caf::strong_actor_ptr actor, caf::message_id response)
      : actor_(std::move(actor)), response_(response) {}
  actor_resumer(const actor_resumer&) = delete;
  actor_resumer& operator=(const actor_resumer&) = delete;
  ~actor_resumer() { actor_->enqueue(nullptr, response_, caf::make_message(has_begun_), nullptr); }

  void note_begin() { has_begun_ = true; }

 private:
  caf::strong_actor_ptr actor_;
  caf::message_id response_;
  bool has_begun_ = false;
};

}  // namespace

void suspend_for(caf::scheduled_actor& self, runtime& rt, work_class where, const tenant_id& owner,
                 std::function<void()> work, std::function<void()> then) {
  const auto response = self.new_request_id(caf::message_priority::normal).response_id();
  const auto resume = [work, then = std::move(then)](bool has_begun) {
    if (!has_begun) work();
    then();
  };
  self.add_awaited_response_handler(response, caf::behavior{resume});
  auto resumer = std::make_unique<actor_resumer>(self.ctrl(), response);
  static_cast<void>(rt.submit(where, owner, [resumer = std::move(resumer), work = std::move(work)] {
    resumer->note_begin();
    work();
  }));
}

}  // namespace waggle
