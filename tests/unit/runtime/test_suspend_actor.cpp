#include "actors/runtime/suspend_actor.hpp"
#include "fixture.hpp"

using namespace waggle;
using namespace runtime_test;

TEST_CASE("suspend_for: the actor takes its next message after the work, and the worker goes on") {
  runtime rt(small(1));
  std::promise<void> may_end, ended;
  std::string order;
  const auto actor = rt.system().spawn([&](caf::event_based_actor* self) -> caf::behavior {
    const auto work = [&] {
      may_end.get_future().wait();
      order += worker::current() == nullptr ? "work " : "work on a worker ";
    };
    return {
        [&, self, work](int) { suspend_for(*self, rt, work_class::bulk, tenant(1), work, [&] { order += "then "; }); },
        [&, self](bool) {
          order += "next";
          ended.set_value();
          self->quit();
        }};
  });
  caf::anon_send(actor, 1);
  caf::anon_send(actor, true);
  const auto elsewhere = []() -> boost::asio::awaitable<bool> { co_return true; };
  CHECK(on_worker(rt, 0, elsewhere()));
  may_end.set_value();
  ended.get_future().wait();
  CHECK(order == "work then next");
}
