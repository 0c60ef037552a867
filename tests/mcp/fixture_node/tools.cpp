// Tools that the conformance suites call, in place of the product's table (net/mcp/tool_table.cpp) and of what they do
// (net/mcp/tool_run.cpp): the linker takes these first.
#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "net/mcp/turn.hpp"

namespace waggle::mcp {
namespace {
constexpr std::array says{output{"text", R"("type":"string")"}};

constexpr tool fixture(std::string_view name, std::string_view about) {
  return {name, name, about, 'R', false, true, "", "", {}, says};
}
constexpr std::array table{
    fixture("test_error_handling", "Fails"),
    fixture("test_logging_tool", "Answers at once, and logs nothing"),
    fixture("test_reconnection", "Takes so long that its answer becomes a stream"),
    fixture("test_simple_text", "Answers at once"),
    fixture("test_tool_with_progress", "Says how far it is"),
    fixture("test_trigger_tool_change", "Hides the last tool, or shows it again"),
    fixture("test_zz_hidden", "Is not always there"),
};
std::atomic<bool> hides_last{false};

boost::asio::awaitable<void> pass(std::chrono::milliseconds time) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, time);
  co_await timer.async_wait(boost::asio::use_awaitable);
}
}  // namespace

std::span<const tool> tool_table() { return std::span(table).first(table.size() - hides_last); }

const tool* find_tool(std::string_view name) {
  const auto all = tool_table();
  const auto it = std::find_if(all.begin(), all.end(), [name](const tool& t) { return t.name == name; });
  return it == all.end() ? nullptr : &*it;
}

boost::asio::awaitable<result<std::string>> run_tool(endpoint_context& c, const tool& t, json_value) {
  if (t.name == "test_error_handling") co_return failure(ec::bad_request, "This tool always fails");
  if (t.name == "test_reconnection") co_await pass(std::chrono::milliseconds(1500));
  if (t.name == "test_trigger_tool_change") {
    static_cast<void>(definition_of(table.back(), true));  // all are written down at the first look
    hides_last = !hides_last;
  }
  if (t.name == "test_tool_with_progress")
    for (const std::size_t part : {0, 50, 100}) {
      if (auto go_on = c.scope.reached(part, 100); !go_on) co_return go_on.error();
      co_await pass(std::chrono::milliseconds(50));
    }
  co_return R"({"text":"This is a simple text response for testing."})";
}

}  // namespace waggle::mcp
