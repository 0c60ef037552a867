#include "net/rest/text_request.hpp"

#include "base/limits.hpp"
#include "base/uuid.hpp"
#include "storage/json/point_request.hpp"

namespace waggle::rest {

ops::text_options read_text_options(decoder& d, const ops::text_options& defaults) {
  ops::text_options o;
  o.auto_chunk = d.boolean({"auto_chunk"}, defaults.auto_chunk);
  o.chunk_size = d.integer({"chunk_size"}, defaults.chunk_size, limits::chunk_bytes_min, limits::chunk_bytes_max);
  o.chunk_overlap = d.integer({"chunk_overlap"}, std::min(defaults.chunk_overlap, o.chunk_size - 1), 0,
                              limits::chunk_bytes_max);
  if (o.chunk_overlap >= o.chunk_size) d.refuse("chunk_overlap", "must be less than chunk_size");
  if (d.member({"public_key"}).present())
    d.refuse(failure(ec::unsupported_provider, "Client-side payload encryption is not available",
                     R"({"requested":"public_key","available":[]})"));
  return o;
}

result<ops::text_item> read_text(const json_members& json, const ops::text_options& defaults, std::size_t payload_bytes_max) {
  decoder d(json, "texts", R"({"text": "..."})");
  ops::text_item item;
  item.text = d.text({"text"});
  if (!d.failed() && item.text.empty()) d.refuse("text", "must not be empty");
  if (const auto id = d.id({"id", "client_id"})) {
    item.id = id->str();
    item.integer_id = id->integer();
    item.given_id = true;
    if (item.id.find('#') != item.id.npos) d.refuse("id", "must not contain '#', which numbers the chunks of a text");
  } else {
    item.id = new_uuid_v4();
  }
  item.metadata = d.payload({"metadata", "payload"}, payload_bytes_max);
  if (const auto metadata = d.object({"metadata", "payload"}); metadata.present())
    for (const std::string_view name : {"filename", "file_path"})
      if (metadata[name].is_string()) {
        item.file_path = metadata[name].as_string();
        break;
      }
  item.expires_ms = read_expiry(d);
  static_cast<ops::text_options&>(item) = read_text_options(d, defaults);
  if (d.failed()) return d.fault();
  return item;
}

}  // namespace waggle::rest
