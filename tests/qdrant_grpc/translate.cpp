// The gRPC translation without a node, for the tests of this folder. It answers each line of its input with one:
//   describe METHOD        the method's messages and enums, as JSON
//   decode METHOD HEX      {"target", "body", "bytes", "typed"} of a request message, or {"error"}
//   encode METHOD JSON     the response message, in hex
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <set>
#include <string>
#include <string_view>

#include "base/hex.hpp"
#include "base/text_out.hpp"
#include "net/grpc/request_decoder.hpp"
#include "net/grpc/response_encoder.hpp"
#include "tests/qdrant_grpc/grpc_decoding.hpp"

namespace {
using namespace waggle;
using namespace waggle::grpc;

void describe_message(json_writer& w, const message& type, std::set<std::string_view>& seen) {
  constexpr std::string_view counts[] = {"implicit", "optional", "oneof", "repeated", "map"};
  if (!seen.insert(type.name).second) return;
  w.key(type.name).begin_array();
  for (const auto& f : type.fields) {
    w.begin_object().member("number", f.number).member("name", f.name).member("type", f.type_name);
    w.member("count", counts[static_cast<std::size_t>(f.count)]).member("ignored", f.place == placement::ignored);
    if (f.choices != nullptr) {
      w.key("values").begin_array();
      for (const auto& value : f.choices->values) w.value(value.name);
      w.end_array();
    }
    w.end_object();
  }
  w.end_array();
  for (const auto& f : type.fields)
    if (f.nested != nullptr) describe_message(w, *f.nested, seen);
}

std::string describe(const method& called) {
  std::string out;
  json_writer w(out);
  std::set<std::string_view> seen;
  w.begin_object().member("request", called.request->name).member("response", called.response->name);
  w.key("messages").begin_object();
  describe_message(w, *called.request, seen);
  describe_message(w, *called.response, seen);
  w.end_object().end_object();
  return out;
}

std::string decode(const method& called, const std::string& hex) {
  std::string bytes, out;
  for (std::size_t at = 0; at < hex.size(); at += 2)
    bytes += static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16));
  const auto request = check_request(called, bytes, std::size_t{1} << 16);
  json_writer w(out);
  if (!request) {
    w.begin_object().member("error", request.error().message).end_object();
    return out;
  }
  std::string body;
  translate_request(called, bytes, body);
  w.begin_object().member("target", request->target).member("body", body).member("bytes", request->body.bytes);
  w.member("typed", sample_collection().has_typed_form(called, bytes)).end_object();
  return out;
}

std::string encode(const method& called, const std::string& json) {
  json_parser parser;
  const auto bytes = encode_response(*called.response, parser.parse(json).value());
  std::string out;
  append_hex(out, {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()});
  return out;
}

}  // namespace

int main() {
  for (std::string command, path, rest; std::cin >> command >> path && std::getline(std::cin, rest);) {
    const auto* called = find_method(path);
    if (called == nullptr) return 1;
    rest.erase(0, 1);
    std::cout << (command == "describe" ? describe(*called)
                  : command == "decode" ? decode(*called, rest)
                                        : encode(*called, rest))
              << '\n'
              << std::flush;
  }
}
