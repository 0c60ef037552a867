// gRPC messages, both ways. The first byte selects the method. The rest is decoded as its request; if it is JSON, it is
// also encoded as its response.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/packed_floats.hpp"
#include "fuzz.hpp"
#include "net/grpc/parsed_message.hpp"
#include "net/grpc/request_decoder.hpp"
#include "net/grpc/response_encoder.hpp"
#include "net/grpc/status.hpp"
#include "net/http/target.hpp"
#include "tests/qdrant_grpc/grpc_decoding.hpp"

using namespace waggle;
using namespace waggle::grpc;
using fuzz::require;

namespace {

void check_decoding(const method& called, std::string_view bytes) {
  constexpr std::size_t json_bytes_max = 4096;
  const auto decoded = check_request(called, bytes, json_bytes_max);
  if (!decoded) {
    const auto code = decoded.error().code;
    require(code == ec::validation_error || code == ec::payload_too_large, "a refusal blames the request");
    return;
  }
  std::string body;
  translate_request(called, bytes, body);
  require(body.size() == decoded->body.bytes && body.size() <= json_bytes_max, "the body is measured and bounded");
  json_parser parser;
  const auto json = parser.parse(called.verb == "GET" ? "{}" : body);
  require(json ? json->is_object() : json.error().message.find("nested deeper") != std::string::npos,
          "the body is a JSON object");
  static const sample_collection collection;
  if (json && collection.has_typed_form(called, bytes))
    require(collection.route_accepts(called, *json), "a typed request is one that its route accepts");
  http_request request;
  request.target = decoded->target;
  std::string_view authority;
  require(read_target(request, authority).has_value(), "the target is well-formed");
  const auto fits = [](const auto& fixed, const auto& given) {
    return fixed.empty() ? !given.empty() : fixed == given;
  };
  require(std::ranges::equal(called.segments, request.segments, fits), "a name is one segment of the method's route");
}

/// Throws if a field is unknown, of the wrong type or given twice.
void read_strictly(const message& type, std::string_view bytes) {
  const parsed_message parsed(type, bytes);
  for (const auto& f : type.fields) {
    if (f.nested == nullptr) continue;
    if (!f.is_list() && parsed.is_set(f)) read_strictly(*f.nested, parsed.value(f).bytes);
    if (f.count == cardinality::repeated)
      parsed.each(f, [&f](const wire_field& one) { read_strictly(*f.nested, one.bytes); });
  }
}

void check_response(const method& called, std::string_view text) {
  json_parser parser;
  const auto json = parser.parse(text);
  if (!json) return;
  try {
    read_strictly(*called.response, encode_response(*called.response, *json));
  } catch (const invalid_message& fault) {
    // No route shows two kinds of quantization at once.
    require(std::string_view(fault.what()).starts_with("has both"), "a response follows its schema");
  }
}

void check_packed_floats(std::string_view bytes) {
  std::vector<float> floats;
  static_cast<void>(read_packed_floats(bytes, floats));
  bytes.remove_suffix(bytes.size() % sizeof(float));
  std::string text;
  append_packed_floats(text, bytes);
  require(read_packed_floats(std::string_view(text).substr(1, text.size() - 2), floats), "packed floats are read");
  require(std::string_view(reinterpret_cast<const char*>(floats.data()), floats.size() * sizeof(float)) == bytes,
          "packed floats keep every bit");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto input = fuzz::view(data, size);
  const auto methods = all_methods();
  const auto& called = methods[fuzz::take_choice(input) % methods.size()];
  check_decoding(called, input);
  check_response(called, input);
  check_packed_floats(input);
  require(parse_timeout_us(input).value_or(0) >= 0, "a timeout is not negative");
  return 0;
}
