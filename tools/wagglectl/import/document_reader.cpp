#include "tools/wagglectl/import/document_reader.hpp"

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/payload_builder.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {

result<void> document_reader::open() {
  if (!options_.document_path.empty()) layout_.id = "each file's path";
  layout_.text = "each file's content";
  if (!layout_.id.empty() && options_.payload_wanted("file_path")) layout_.payload.emplace_back("file_path", "text");
  return {};
}

read_event document_reader::read(import_record& out) {
  if (consumed_ > 0) return read_event::end;
  position_ = consumed_ = 1;
  const auto bytes = in_.peek(record_bytes_max + 1);
  if (!bytes) return reject(bytes.error().message);
  if (bytes->size() > record_bytes_max) return reject("it is over " + format_bytes(record_bytes_max) + "; split it");
  if (bytes->find('\0') != bytes->npos) return reject("it is not text: it holds a NUL byte");
  if (!is_utf8(options_.document_path)) return reject("its path is not UTF-8");
  out.text = without_bom(*bytes);
  in_.consume(bytes->size());
  if (trimmed(out.text).empty()) {
    warn("the document is empty and is left out; an earlier version of it stays in the collection");
    return read_event::end;
  }
  out.has_text = true;
  out.id = options_.document_path;
  if (out.id.empty()) return read_event::record;
  std::string path;
  append_json_string(path, out.id);
  payload_builder payload(options_, out.text);
  payload.add("file_path", path);
  out.payload = payload.finish();
  return read_event::record;
}

}  // namespace waggle::ctl
