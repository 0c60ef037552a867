#include "storage/schema/notes_document.hpp"

#include "base/text_out.hpp"

namespace waggle {

notes_document::notes_document(std::string_view notes) {
  if (const auto root = parser_.parse(notes.empty() ? "{}" : notes)) root_ = *root;
}

result<void> notes_document::check() const {
  if (root_.is_object()) return {};
  return failure::internal("the notes of a collection are not a JSON object");
}

std::string notes_document::with(std::string_view member, std::string_view json) const {
  std::string out;
  json_writer w(out);
  w.begin_object();
  if (root_.is_object())
    for (const auto [key, value] : root_.as_object())
      if (key != member) w.member_raw(key, json_value(value).to_text());
  if (!json.empty()) w.member_raw(member, json);
  w.end_object();
  return out == "{}" ? std::string() : out;
}

result<std::string> index_schemas_in(std::string_view notes) {
  const notes_document stored(notes);
  if (const auto sound = stored.check(); !sound) return sound.error();
  return stored["indexes"].is_object() ? stored["indexes"].to_text() : std::string();
}

result<std::string> with_index_schemas(std::string_view notes, std::string_view schemas) {
  const notes_document stored(notes);
  if (const auto sound = stored.check(); !sound) return sound.error();
  return stored.with("indexes", schemas);
}

}  // namespace waggle
