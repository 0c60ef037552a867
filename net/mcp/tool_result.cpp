#include "net/mcp/tool_result.hpp"

#include "base/json.hpp"

namespace waggle::mcp {
namespace {

void write_content(json_writer& w, std::string_view text) {
  w.key("content").begin_array().begin_object().member("type", "text").member("text", text).end_object().end_array();
}

/// `text` has more than `bytes`.
std::string cut_at_character(std::string_view text, std::size_t bytes) {
  while (bytes > 0 && (static_cast<unsigned char>(text[bytes]) & 0xC0U) == 0x80U) --bytes;
  return std::string(text.substr(0, bytes)) + "…";
}

}  // namespace

std::string write_tool_result(std::string_view answer, bool structured) {
  std::string out;
  out.reserve(2 * answer.size() + answer.size() / 4 + 96);
  json_writer w(out);
  write_content(w.begin_object(), answer);
  if (structured) w.member_raw("structuredContent", answer);
  w.member("isError", false).end_object();
  return out;
}

std::string write_tool_failure(const failure& why) {
  std::string text;
  json_writer error(text);
  error.begin_object().member("code", info(why.code).name).member("message", why.message);
  error.member_raw("details", why.details.empty() ? std::string_view("{}") : why.details).end_object();
  std::string out;
  json_writer w(out);
  write_content(w.begin_object(), text);
  w.member("isError", true).end_object();
  return out;
}

failure with_core_advice(failure why, std::string_view collection) {
  if (why.code == ec::collection_not_found && !collection.empty())
    why.message = "There is no collection '" + std::string(collection) +
                  "'; list_collections shows the names, and create_collection makes one";
  if (why.code == ec::vector_not_found) why.message += "; search and list_points show the ids";
  if (why.code == ec::collection_already_exists) why.message += "; use it, or choose another name";
  return why;
}

void write_short_payload(json_writer& w, std::string_view payload, std::size_t value_bytes_max) {
  if (payload.size() <= value_bytes_max) {
    w.member_raw("payload", payload.empty() ? "{}" : payload);
    return;
  }
  json_parser parser;
  const auto parsed = parser.parse(payload);
  bool shortened = !parsed || !parsed->is_object();
  w.key("payload").begin_object();
  auto room = 4 * value_bytes_max;
  if (!shortened) {
    for (const auto member : parsed->as_object()) {
      const json_value value(member.value);
      const bool cuts = value.is_string() && value.as_string().size() > value_bytes_max;
      auto text = cuts ? std::string() : value.to_text();
      if (cuts) append_json_string(text, cut_at_character(value.as_string(), value_bytes_max));
      const auto bytes = member.key.size() + text.size();
      const bool fits = bytes <= room && (value.is_string() || text.size() <= value_bytes_max);
      shortened = shortened || cuts || !fits;
      if (!fits) continue;
      room -= bytes;
      w.member_raw(member.key, text);
    }
  }
  w.end_object();
  if (shortened) w.member("shortened", true);
}

}  // namespace waggle::mcp
