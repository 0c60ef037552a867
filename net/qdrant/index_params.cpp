#include "net/qdrant/index_params.hpp"

#include <algorithm>
#include <initializer_list>

#include "base/text_out.hpp"
#include "net/qdrant/members.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::qdrant {
namespace {

bool is_one_of(const json_value& value, std::initializer_list<std::string_view> names) {
  return value.is_string() && std::ranges::count(names, value.as_string()) != 0;
}

}  // namespace

result<void> read_graph(const json_value& hnsw, hnsw_params& graph) {
  if (hnsw.missing()) return {};
  if (auto known = check_members(hnsw, request_kind::hnsw); !known) return known;
  rest::decoder d(hnsw);
  // Qdrant's users turn the graph off with 0, for a bulk upload or for one graph per payload value. Here one graph
  // serves both, and the nearest valid value would ruin its recall.
  if (std::uint64_t m = 0; !hnsw["m"].get_uint64(m) || m != 0)
    graph.m = static_cast<std::uint32_t>(d.integer({"m"}, graph.m, 2, 128, true));
  graph.ef_construction = static_cast<std::uint32_t>(d.integer({"ef_construct"}, graph.ef_construction, 4, 4096, true));
  return d.failed() ? result<void>(d.fault()) : result<void>();
}

std::string_view substitute_quantization(const json_value& asked) {
  const auto bits = asked["turbo"]["bits"];
  if (asked["turbo"].is_object() && (bits.missing() || is_one_of(bits, {"bits4", "bits8"}))) return "sq8";
  const bool few_bits = is_one_of(bits, {"bits1", "bits1_5", "bits2"}) ||
                        is_one_of(asked["binary"]["encoding"], {"one_and_half_bits", "two_bits"});
  return few_bits ? "binary" : "";
}

result<void> read_quantization(const json_value& asked, std::string& quantization) {
  if (asked.missing()) return {};
  const auto scalar = asked["scalar"], binary = asked["binary"];
  if (asked.is_string() && asked.as_string() == "Disabled") {
    quantization = "none";
  } else if (asked["product"].is_object()) {
    quantization = "pq";
  } else if (const auto nearest = substitute_quantization(asked); !nearest.empty()) {
    quantization = nearest;
  } else if (!binary["encoding"].missing() && !is_one_of(binary["encoding"], {"one_bit"})) {
    return failure::validation("quantization_config.binary.encoding", "must be one_bit, one_and_half_bits or two_bits");
  } else if (!asked["turbo"].missing()) {
    return failure::validation("quantization_config.turbo",
                               "must be an object whose `bits` is bits1, bits1_5, bits2, bits4 or bits8");
  } else if (binary.is_object()) {
    quantization = "binary";
  } else if (scalar["type"].is_string() && scalar["type"].as_string() == "int8") {
    quantization = "sq8";
  } else {
    return failure::validation("quantization_config",
                               "must be {\"scalar\":{\"type\":\"int8\"}}, {\"product\":{}} or {\"binary\":{}}");
  }
  return {};
}

std::string shown_quantization(std::string_view quantization, const json_value& asked) {
  const bool scalar = quantization == "sq8", product = quantization == "pq";
  if (!scalar && !product && quantization != "binary") return "null";
  const std::string_view kind = scalar ? "scalar" : product ? "product" : "binary";
  const auto hints = asked[kind], compression = hints["compression"];
  std::string out;
  json_writer w(out);
  w.begin_object().key(kind).begin_object();
  // Hints are stored unchecked, and a malformed one would make a client refuse the whole answer.
  const auto show_if = [&](std::string_view name, bool valid) {
    if (valid) w.member_raw(name, hints[name].to_text());
  };
  if (scalar) w.member("type", "int8");
  if (product)
    w.member("compression", is_one_of(compression, {"x4", "x8", "x32", "x64"}) ? compression.as_string() : "x16");
  show_if("quantile", scalar && hints["quantile"].is_number());
  show_if("always_ram", hints["always_ram"].is_bool());
  show_if("memory", is_one_of(hints["memory"], {"cold", "cached", "pinned"}));
  w.end_object().end_object();
  return out;
}

}  // namespace waggle::qdrant
