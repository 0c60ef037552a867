// `wagglectl mcp`: an MCP server on standard input and output, for agents on this machine. Each line is a message; the node
// answers it. What the HTTP transport wants as headers is taken from the message itself.
#include <algorithm>
#include <condition_variable>
#include <functional>
#include <iostream>
#include <mutex>
#include <thread>

#include "base/crypto.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {
constexpr std::string_view version_key = "io.modelcontextprotocol/protocolVersion";

/// What `initialize` has agreed on, to be said with every message after it.
struct session {
  std::string version, id;
};

/// Text that is no plain header value goes as =?base64?…?=.
std::string header_text(std::string_view text) {
  const auto plain = [](char c) { return c > 0x20 && c < 0x7f; };
  if (!text.empty() && std::all_of(text.begin(), text.end(), plain) && !text.starts_with("=?")) return std::string(text);
  auto coded = base64url_encode(text);
  std::replace(coded.begin(), coded.end(), '-', '+');
  std::replace(coded.begin(), coded.end(), '_', '/');
  coded.resize((coded.size() + 3) / 4 * 4, '=');
  return "=?base64?" + coded + "?=";
}

http_request request_of(const json_value& message, std::string line, const session& now, const std::string& tools) {
  http_request request{"POST", tools.empty() ? "/mcp" : "/mcp?tools=" + tools, std::move(line), {{"Accept", "application/json"}}};
  const auto add = [&request](const char* name, std::string value) { request.headers.emplace_back(name, std::move(value)); };
  const auto params = message["params"];
  if (const auto version = text_of(params["_meta"][version_key]); !version.empty()) {
    add("MCP-Protocol-Version", header_text(version));
    add("Mcp-Method", header_text(text_of(message["method"])));
    const auto name = params["name"].is_string() ? text_of(params["name"]) : text_of(params["uri"]);
    if (!name.empty()) add("Mcp-Name", header_text(name));
    return request;
  }
  if (!now.version.empty()) add("MCP-Protocol-Version", now.version);
  if (!now.id.empty()) add("Mcp-Session-Id", now.id);
  return request;
}

/// The node's error under the id of the request that it belongs to: what is refused before it is read has none.
std::string with_id(const std::string& body, const std::string& id) {
  json_parser parser;
  const auto answer = parser.parse(body);
  if (!answer || !answer->is_object() || !(*answer)["error"].is_object() || (*answer)["id"].present()) return body;
  std::string out;
  json_writer(out).begin_object().member("jsonrpc", "2.0").member_raw("id", id).member_raw("error", (*answer)["error"].to_text()).end_object();
  return out;
}

std::string unreachable(const std::string& why, const std::string& id) {
  std::string out;
  json_writer(out).begin_object().member("jsonrpc", "2.0").member_raw("id", id).key("error").begin_object().member("code", -32603)
      .member("message", why).end_object().end_object();
  return out;
}

void note_agreement(const json_value& asked, const http_response& answer, session& now) {
  if (text_of(asked["method"]) != "initialize") return;
  json_parser parser;
  const auto body = parser.parse(answer.body);
  if (body) now = {std::string(text_of((*body)["result"]["protocolVersion"])), answer.mcp_session};
}

/// Tool calls go beside each other and beside what comes after them, so that one can be stopped while it runs.
class running_calls {
 public:
  ~running_calls() {
    std::unique_lock lock(mutex_);
    ended_.wait(lock, [this] { return count_ == 0; });
  }
  /// Waits while too many run.
  void begin(std::function<void()> call) {
    constexpr int most = 16;
    std::unique_lock lock(mutex_);
    ended_.wait(lock, [this] { return count_ < most; });
    ++count_;
    std::thread([this, call = std::move(call)] {
      call();
      const std::lock_guard done(mutex_);
      --count_;
      ended_.notify_all();
    }).detach();
  }

 private:
  std::mutex mutex_;
  std::condition_variable ended_;
  int count_ = 0;
};

/// One line for each answer, whoever writes it.
class answers {
 public:
  explicit answers(console io) : io_(io) {}
  void write(const outcome<http_response>& answer, const std::string& id) {
    const std::lock_guard whole(mutex_);
    if (answer && !answer->body.empty())
      io_.out << (id.empty() ? answer->body : with_id(answer->body, id)) << std::endl;
    else if (!answer && !id.empty())
      io_.out << unreachable(answer.error().message, id) << std::endl;
    if (!answer) print_failure(io_.err, answer.error());
  }

 private:
  std::mutex mutex_;
  console io_;
};

}  // namespace

outcome<exit_code> run_mcp(command_context& context, const std::string& tools) {
  http_client client(context.where, context.client);
  session now;
  std::string line;
  json_parser parser;
  answers out(context.io);
  running_calls calls;
  while (std::getline(context.io.in, line)) {
    if (line.find_first_not_of(" \t\r") == line.npos) continue;
    const auto parsed = parser.parse(line);
    const auto message = parsed ? *parsed : json_value();
    const auto id = message["id"].present() ? message["id"].to_text() : std::string();
    auto request = request_of(message, line, now, tools);
    if (text_of(message["method"]) == "tools/call" && !id.empty()) {
      calls.begin([&context, &out, id, request = std::move(request)] { out.write(http_client(context.where, context.client).send(request), id); });
      continue;
    }
    const auto answer = client.send(request);
    if (answer) note_agreement(message, *answer, now);
    out.write(answer, id);
  }
  return exit_code::ok;
}

}  // namespace waggle::ctl
