#include "net/rest/uploaded_file.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "base/crypto.hpp"
#include "base/json.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "storage/payload/payload.hpp"
#include "storage/text/document_formats.hpp"
#include "storage/text/markdown_fields.hpp"
#include "storage/text/utf16.hpp"

namespace waggle::rest {
namespace {

constexpr auto text_formats = std::to_array<file_format>({
    {"md", "markdown", file_kind::markdown},
    {"markdown", "markdown", file_kind::markdown},
    {"mdx", "markdown", file_kind::markdown},
    {"adoc", "asciidoc", file_kind::markdown},
    {"txt", "text", file_kind::plain},
    {"text", "text", file_kind::plain},
    {"rst", "restructuredtext", file_kind::plain},
    {"c", "c", file_kind::code},
    {"h", "c", file_kind::code},
    {"cpp", "cpp", file_kind::code},
    {"hpp", "cpp", file_kind::code},
    {"cs", "csharp", file_kind::code},
    {"css", "css", file_kind::code},
    {"csv", "csv", file_kind::code},
    {"go", "go", file_kind::code},
    {"java", "java", file_kind::code},
    {"js", "javascript", file_kind::code},
    {"jsx", "javascript", file_kind::code},
    {"json", "json", file_kind::code},
    {"kt", "kotlin", file_kind::code},
    {"php", "php", file_kind::code},
    {"py", "python", file_kind::code},
    {"rb", "ruby", file_kind::code},
    {"rs", "rust", file_kind::code},
    {"sh", "shell", file_kind::code},
    {"sql", "sql", file_kind::code},
    {"swift", "swift", file_kind::code},
    {"toml", "toml", file_kind::code},
    {"ts", "typescript", file_kind::code},
    {"tsx", "typescript", file_kind::code},
    {"xml", "xml", file_kind::code},
    {"yaml", "yaml", file_kind::code},
    {"yml", "yaml", file_kind::code},
});

constexpr auto known_formats = [] {
  std::array<file_format, text_formats.size() + extracted_kinds.size()> all{};
  auto* next = std::ranges::copy(text_formats, all.data()).out;
  for (const auto& one : extracted_kinds) *next++ = {one.ending, one.format, file_kind::extracted, one.media_type};
  return all;
}();

/// An upload takes no other member of the front matter: the file's author could overwrite its list of readers.
std::string markdown_title(std::string_view text) {
  json_parser parser;
  const auto fields = markdown_fields(text);
  if (!fields) return {};
  for (const auto& [name, json] : *fields) {
    if (name != "title") continue;
    const auto value = parser.parse(json);
    return value && value->is_string() ? std::string(value->as_string()) : "";
  }
  return {};
}

}  // namespace

std::span<const file_format> file_formats() { return known_formats; }

failure file_refusal(const std::string& id, std::string_view reason, const std::string& sentence, ec code) {
  std::string details;
  json_writer(details).begin_object().member("file", id).member("reason", reason).end_object();
  return failure(code, "'" + id + "': " + sentence, std::move(details));
}

result<file_format> format_of_file(const std::string& id, bool takes_code) {
  const auto dot = id.rfind('.');
  auto ending = dot == std::string::npos ? std::string() : id.substr(dot + 1);
  for (auto& letter : ending) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  std::string known;
  for (const auto& format : known_formats) {
    if (format.kind == file_kind::code && !takes_code) continue;
    if (format.ending == ending) return format;
    known.append(known.empty() ? "." : ", .").append(format.ending);
  }
  return file_refusal(id, unknown_ending, "The name's ending chooses the format, and must be one of " + known);
}

extracted_file read_text_file(std::string_view bytes, file_kind kind) {
  const auto converted = marked_utf16_as_utf8(bytes);
  if (converted) bytes = *converted;
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (bytes.starts_with(byte_order_mark)) bytes.remove_prefix(byte_order_mark.size());
  extracted_file content;
  if (bytes.find('\0') != std::string_view::npos || !is_utf8(bytes)) {
    content.error = "The file is not UTF-8 text; save it as UTF-8, or give it the ending of its format";
    content.reason = not_text;
    return content;
  }
  content.text = bytes;
  if (kind == file_kind::markdown) content.title = markdown_title(bytes);
  return content;
}

result<std::string> file_metadata(const uploaded_file& file, const std::string& title, std::size_t bytes_max) {
  if (file.metadata.size() > bytes_max)
    return failure(ec::payload_too_large, "The metadata is larger than limits.max_payload_kb");
  json_parser parser;
  const auto given = parser.parse(file.metadata.empty() ? std::string_view("{}") : file.metadata);
  if (!given || !given->is_object()) return failure::validation("metadata", "must be a JSON object");
  const auto path = (*given)["file_path"];
  if (path.present() && (!path.is_string() || path.as_string() != file.id))
    return failure::validation("metadata.file_path", "is the file's id; rename it");
  std::string merged;
  json_writer w(merged);
  w.begin_object();
  if (!path.present()) w.member("file_path", file.id);
  if (!title.empty() && !(*given)["title"].present()) w.member("title", title);
  for (const auto member : given->as_object()) w.member_raw(member.key, json_value(member.value).to_text());
  w.end_object();
  const auto whole = parser.parse(merged);
  if (!whole) return whole.error();
  return compact_payload(*whole, bytes_max);
}

result<documents::document_input> document_of_file(const uploaded_file& file, file_kind kind, extracted_file& content,
                                                   std::size_t payload_bytes_max) {
  if (!content.error.empty()) {
    const auto code = content.reason == "too_large" ? ec::payload_too_large : ec::validation_error;
    return file_refusal(file.id, content.reason, content.error, code);
  }
  if (content.text.size() > documents::text_bytes_max)
    return file_refusal(file.id, "too_large", "The file has more than 16 MiB of text; split it", ec::payload_too_large);
  if (trim_space(content.text).empty()) return file_refusal(file.id, "empty", "The file has no text");
  auto metadata = file_metadata(file, content.title, payload_bytes_max);
  if (!metadata) return metadata.error();
  documents::document_input input;
  input.id = file.id;
  input.text = std::move(content.text);
  input.page_labels = std::move(content.page_labels);
  input.info = {sha256_hex(file.bytes), file.source, std::move(*metadata)};
  if (kind == file_kind::plain || kind == file_kind::code) input.syntax = text_syntax::plain;
  return input;
}

}  // namespace waggle::rest
