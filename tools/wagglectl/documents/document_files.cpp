#include "tools/wagglectl/documents/document_files.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <set>

#include "base/crypto.hpp"
#include "base/json.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "storage/text/chunk_context.hpp"
#include "storage/text/markdown_fields.hpp"
#include "tools/wagglectl/import/opened_source.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
namespace fs = std::filesystem;

/// Raise it when a file's text gives other metadata or chunks than before, so that `--sync` puts every file again.
constexpr int reading_version = 2;
constexpr std::size_t content_hash_digits = 32;

/// Links are followed up to the folder, so that a file has one such path however it was named.
fs::path resolved_folder(const fs::path& folder) {
  std::error_code error;
  const auto absolute = fs::absolute(folder.empty() ? "." : folder, error);
  const auto resolved = fs::weakly_canonical(absolute, error);
  return (error ? absolute.lexically_normal() : resolved) / "";
}

std::string resolved_file(const fs::path& file) {
  return (resolved_folder(file.parent_path()) / file.filename()).string();
}

std::string root_of(const std::string& argument) {
  std::error_code error;
  if (fs::is_regular_file(argument, error)) return resolved_file(argument);
  const auto wildcard = fs::exists(argument, error) ? std::string::npos : argument.find_first_of("*?[");
  if (wildcard == std::string::npos) return resolved_folder(argument).string();
  return resolved_folder(fs::path(argument.substr(0, wildcard)).parent_path()).string();
}

std::string json_string(std::string_view text) {
  std::string json;
  append_json_string(json, text);
  return json;
}

/// The first field of a name counts. One that the node puts into a chunk gets the prefix `source_`.
std::string metadata_of(const field_list& fields, const reader_options& options) {
  constexpr auto taken = std::to_array<std::string_view>(
      {"content", "parent_id", "chunk_index", "heading", "page", "line", "offset", "chunk_hash", "overlap_bytes",
       "document_hash", "document_source", "document_chunks", "staged"});
  std::string metadata;
  json_writer w(metadata);
  w.begin_object();
  std::set<std::string> written;
  for (const auto& [name, json] : fields) {
    const auto key =
        std::ranges::find(taken, name) != taken.end() || name == chunk_context_member ? "source_" + name : name;
    if (options.payload_wanted(name) && written.insert(key).second) w.member_raw(key, json);
  }
  w.end_object();
  return metadata;
}

/// In other files, a line that begins with `#` is more likely a comment.
bool has_marked_headings(const std::string& path) {
  auto name = lower_ascii(path);
  if (name.ends_with(".gz") || name.ends_with(".zst")) name.erase(name.rfind('.'));
  return name.ends_with(".md") || name.ends_with(".markdown") || name.ends_with(".mdx") || name.ends_with(".adoc");
}

/// Text in another encoding is hardly ever valid UTF-8 with characters beyond ASCII.
bool is_evidently_utf8(const source_file& file) {
  constexpr std::uint64_t bytes_max = std::uint64_t{16} << 20;
  std::string bytes(std::min(file.bytes, bytes_max), '\0');
  std::ifstream(file.path, std::ios::binary).read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  const auto is_beyond_ascii = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  return bytes.find('\0') == std::string::npos && std::ranges::any_of(bytes, is_beyond_ascii) && is_utf8(bytes);
}

}  // namespace

document_origins::document_origins(const import_options& options, const std::vector<std::string>& ignored)
    : prefix_(options.reader.id_prefix), name_(options.source_name) {
  for (const auto& argument : options.sources) roots_.push_back(root_of(argument));
  for (const auto& path : ignored) ignored_.emplace(resolved_file(path));
}

std::string document_origins::source_of(const std::string& path) const {
  const auto file = resolved_file(path);
  const auto& root = roots_.front();
  if (name_.empty() || !file.starts_with(root)) return prefix_ + file;
  return prefix_ + name_ + "/" + file.substr(root.size());
}

std::optional<fs::path> document_origins::path_of(const std::string& source) const {
  const auto named = prefix_ + (name_.empty() ? "" : name_ + "/");
  if (!source.starts_with(named)) return std::nullopt;
  const auto path = (name_.empty() ? "" : roots_.front()) + source.substr(named.size());
  const auto holds = [&path](const std::string& root) {
    return root.ends_with('/') ? path.starts_with(root) : path == root;
  };
  return std::ranges::any_of(roots_, holds) ? std::optional<fs::path>(path) : std::nullopt;
}

bool document_origins::is_gone(const std::string& source) const {
  const auto path = path_of(source);
  if (!path) return false;
  for (auto above = *path; above.has_relative_path(); above = above.parent_path())
    if (ignored_.contains(above)) return true;
  // One that can't be looked at stays.
  std::error_code error;
  const auto type = fs::status(*path, error).type();
  return type == fs::file_type::not_found || type == fs::file_type::directory;
}

bool document_origins::exists(const std::string& source) const {
  if (!source.starts_with(prefix_ + "/")) return false;
  std::error_code error;
  return fs::is_regular_file(source.substr(prefix_.size()), error);
}

std::string document_id(const std::string& prefix, const std::string& name) {
  constexpr std::size_t id_bytes_max = 247, hash_digits = 16;
  auto id = prefix + name;
  for (auto at = id.find('#'); at != std::string::npos; at = id.find('#', at)) id.replace(at, 1, "%23");
  if (id.size() <= id_bytes_max) return id;
  auto from = id.size() - (id_bytes_max - hash_digits - 1);
  while (from < id.size() && (static_cast<unsigned char>(id[from]) & 0xC0U) == 0x80) ++from;
  return sha256_hex(id).substr(0, hash_digits) + "~" + id.substr(from);
}

std::string content_hash(const std::string& hash) { return hash.substr(0, content_hash_digits); }

result<void> document_loader::start_extractor() {
  auto started = extractor_.start();
  has_extractor_ = started.has_value();
  return started;
}

bool document_loader::can_read(const source_file& file) const {
  const auto format = extracted_format(file.path);
  return has_extractor_ || format.empty() || (format == "html" && options_.format == "documents");
}

result<std::string> document_loader::hash_of(const source_file& file) const {
  const auto input = file_source::open(file.path);
  if (!input) return input.error();
  std::string options;
  json_writer(options)
      .begin_array()
      .value(options_.encoding)
      .value(options_.reader.payload_fields)
      .value(extracts(file))
      .end_array();
  sha256_stream hash;
  hash.add(options);
  std::string block(buffered_input::buffer_bytes, '\0');
  while (true) {
    const auto read = (*input)->read(block.data(), block.size());
    if (!read) return read.error();
    if (*read == 0) break;
    hash.add(std::string_view(block).substr(0, *read));
  }
  return content_hash(hash.take_hex()) + "-" + std::to_string(reading_version) +
         (extracts(file) ? "." + std::to_string(extractor_.version()) : "");
}

result<document_content> document_loader::read_text(const source_file& file) const {
  // --encoding is given for a folder's few old files.
  const auto encoding = !options_.encoding.empty() && is_evidently_utf8(file) ? "utf-8" : options_.encoding;
  const auto opened = opened_source::open({file.path, "", "documents", file.bytes}, encoding, {});
  if (!opened) return failure(ec::parse_error, opened.error().message);
  import_record record;
  const auto event = (*opened)->reader().next(record);
  if (event == read_event::reject || event == read_event::failed)
    return failure(ec::parse_error, (*opened)->reader().reason());
  document_content content{
      event == read_event::record ? std::move(record.text) : "", {}, has_marked_headings(file.path), {}};
  if (options_.encoding.empty() && (*opened)->encoding() == "Windows-1252")
    content.warnings.emplace_back("the text is not UTF-8 and was read as Windows-1252; --encoding names another");
  return content;
}

std::string document_loader::metadata_patch(const source_file& file, const document_content& content,
                                            const std::string& earlier, const std::string& stored) const {
  field_list stated_earlier;
  if (extracts(file))
    stated_earlier.emplace_back("title", "null");
  else if (auto stated = markdown_fields(content.is_markdown ? earlier : ""))
    stated_earlier = std::move(*stated);
  json_parser own_parser, earlier_parser, stored_parser;
  const auto kept = stored_parser.parse(stored);
  const auto own = own_parser.parse(content.metadata);
  const auto before = earlier_parser.parse(metadata_of(stated_earlier, reader_options()));
  if (!own || !before) return content.metadata;
  std::string patch;
  json_writer w(patch);
  w.begin_object();
  for (const auto member : own->as_object()) {
    const auto value = json_value(member.value).to_text();
    const auto old = (*before)[member.key];
    const bool is_lacking = kept && !(*kept)[member.key].present();
    if (is_lacking || !old.present() || old.to_text() != value) w.member_raw(member.key, value);
  }
  for (const auto member : before->as_object())
    if (!(*own)[member.key].present()) w.key(member.key).null();
  w.end_object();
  return patch;
}

result<document_content> document_loader::load(const source_file& file, const std::string& name) {
  field_list fields{{"file_path", json_string(name)}};
  document_content content;
  if (extracts(file)) {
    auto found = extractor_.extract(file.path);
    if (!found) return found.error();
    if (!found->title.empty()) fields.emplace_back("title", json_string(found->title));
    content.warnings = std::move(found->warnings);
    content.page_labels = std::move(found->page_labels);
    if (found->text.find_first_not_of(" \t\r\n\f") != std::string::npos) content.text = std::move(found->text);
  } else {
    auto read = read_text(file);
    if (!read) return read;
    content = std::move(*read);
    // Without its front matter, a document could escape a filter on its readers.
    auto stated = markdown_fields(content.is_markdown ? std::string_view(content.text) : "");
    if (!stated) return stated.error();
    std::ranges::move(*stated, std::back_inserter(fields));
  }
  if (const auto id = options_.reader.id_prefix + name; id.find('#') != std::string::npos) {
    fields.emplace_back("source_id", json_string(id));
    content.warnings.emplace_back("'#' in the id of a text became '%23'; the payload has the original as 'source_id'");
  }
  content.metadata = metadata_of(fields, options_.reader);
  return content;
}

}  // namespace waggle::ctl
