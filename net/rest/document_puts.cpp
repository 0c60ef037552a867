#include "net/rest/document_puts.hpp"

namespace waggle::rest {

result<void> check_document_id(const std::string& id, std::string_view field) {
  if (id.size() > documents::id_bytes_max) return failure::validation(field, "must have at most 247 bytes");
  if (id.find('#') != std::string::npos)
    return failure::validation(field, "must not contain '#', which numbers the chunks of a document");
  if (const auto parsed = point_id::parse(id); !parsed) return parsed.error();
  return {};
}

void write_put(json_writer& w, const std::string& id, const documents::put_outcome& done) {
  const std::string_view accepted = done.chunks_to_embed > 0 ? "pending" : "ready";
  w.member("id", id).member("status", done.error ? std::string_view("rejected") : accepted);
  w.member("changed", done.changed).member("chunks", done.chunks).member("chunks_to_embed", done.chunks_to_embed);
  if (done.error) w.member("error", done.error->message).member("code", info(done.error->code).name);
}

}  // namespace waggle::rest
