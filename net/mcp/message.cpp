#include "net/mcp/message.hpp"

#include <stdexcept>

#include "base/text_out.hpp"

namespace waggle::mcp {
namespace {
rpc_error invalid(std::string why) {
  return {rpc_code::invalid_request, "Invalid request: " + std::move(why), R"("code":"INVALID_REQUEST")", 400};
}
}  // namespace

void throw_exception_from_error(const rpc_error& e, const boost::source_location&) { throw std::logic_error(e.message); }

boost::system::result<message, rpc_error> read_message(const json_value& json, std::string& id) {
  if (!json.is_object()) return invalid("a message is a JSON object");
  const auto given_id = json["id"];
  if (given_id.is_string() || given_id.is_integer()) id = given_id.to_text();
  const auto version = json["jsonrpc"];
  if (!version.is_string() || version.as_string() != "2.0") return invalid("jsonrpc must be \"2.0\"");
  message m;
  m.id = id;
  if (!json["method"].present() && (json["result"].present() || json["error"].present())) {
    m.kind = message_kind::response;
    return m;
  }
  if (!json["method"].is_string()) return invalid("method must be a string");
  m.method = json["method"].as_string();
  if (given_id.present() && id.empty()) return invalid("id must be a string or an integer");
  if (!given_id.present()) m.kind = message_kind::notification;
  m.params = json["params"];
  if (m.params.present() && !m.params.is_object()) return invalid("params must be an object");
  return m;
}

std::string write_result(std::string_view id, std::string_view result) {
  std::string out;
  out.reserve(64 + id.size() + result.size());
  json_writer(out).begin_object().member("jsonrpc", "2.0").member_raw("id", id).member_raw("result", result).end_object();
  return out;
}

std::string write_error(std::string_view id, const rpc_error& why) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("jsonrpc", "2.0");
  if (!id.empty()) w.member_raw("id", id);
  w.key("error").begin_object().member("code", static_cast<int>(why.code)).member("message", why.message);
  if (!why.data.empty()) w.member_raw("data", "{" + why.data + "}");
  w.end_object().end_object();
  return out;
}

}  // namespace waggle::mcp
