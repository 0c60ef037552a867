#pragma once
// What the tools do: each reads its arguments into a typed request, runs it, and writes its own result. The handler's
// executor.
#include <optional>
#include <span>
#include <string>

#include "base/text_out.hpp"
#include "net/graph/agent_tools.hpp"
#include "net/mcp/tool_arguments.hpp"
#include "net/rest/operation_call.hpp"

namespace waggle::mcp {

/// One admitted call.
struct tool_run {
  rest::handler_context& c;
  const tool& called;
  rest::json_members arguments;
  std::string collection;  ///< empty if the tool names none
  std::string_view version;
  /// Of a batch in which every item failed. The tool fails with it, while the operation is recorded by its items.
  std::optional<failure>& nothing_done;
};

/// A JSON object.
using tool_reply = ops::reply<std::string>;

struct tool_runner {
  std::string_view name;
  tool_reply (*run)(tool_run&);
};
std::span<const tool_runner> collection_tools();
std::span<const tool_runner> point_tools();
std::span<const tool_runner> search_tools();
std::span<const tool_runner> core_tools();

/// `search_extra`, which is several operations.
tool_reply run_fused_search(rest::handler_context& outer, const std::string& collection, bound_arguments& bound);

/// Writes a result whose list may end early, which it then says with `"truncated":true`.
class result_writer {
 public:
  result_writer() { json_.begin_object(); }
  result_writer(const result_writer&) = delete;

  json_writer& json() { return json_; }
  /// Ask before each item of the list.
  bool has_room() {
    truncated_ = text_.size() > graph_front::tool_result_bytes_max;
    return !truncated_;
  }
  std::string take() {
    if (truncated_) json_.member("truncated", true);
    json_.end_object();
    return std::move(text_);
  }

 private:
  std::string text_;
  json_writer json_{text_};
  bool truncated_ = false;
};

inline std::string_view payload_text(std::string_view stored) { return stored.empty() ? "{}" : stored; }

inline failure batch_failure(const std::string& first_error, std::size_t failed) {
  return {ec::validation_error, "Nothing was done. " + first_error, "{\"failed\":" + std::to_string(failed) + "}"};
}

}  // namespace waggle::mcp
