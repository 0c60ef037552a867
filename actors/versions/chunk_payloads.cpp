#include "actors/versions/chunk_payloads.hpp"

#include <algorithm>
#include <array>

#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "storage/text/chunk_context.hpp"

namespace waggle::documents {
namespace {

json_value parse_payload(json_parser& parser, std::string_view payload) {
  const auto parsed = parser.parse(payload);
  return parsed ? *parsed : json_value();
}

std::string text_in(json_value value) { return value.is_string() ? std::string(value.as_string()) : std::string(); }

std::uint64_t number_in(json_value value) {
  std::uint64_t number = 0;
  return value.get_uint64(number) ? number : 0;
}

std::string metadata_in(json_value payload) {
  const auto pages = page_members_of(payload);
  std::string metadata;
  json_writer w(metadata);
  w.begin_object();
  for (const auto member : payload.as_object())
    if (!is_chunk_member(member.key, pages)) w.member_raw(member.key, json_value(member.value).to_text());
  w.end_object();
  return metadata;
}

/// Where the text that has gone by ends.
struct text_position {
  std::uint64_t offset = 0, line = 1, page = 1;

  void pass(std::string_view text) {
    offset += text.size();
    line += static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
    page += static_cast<std::uint64_t>(std::ranges::count(text, '\f'));
  }
  /// Returns where the chunk's first word stands.
  text_position enter(std::string_view content) {
    auto first_word = *this;
    first_word.pass(content.substr(0, content.find_first_not_of(white_space)));
    pass(content);
    return first_word;
  }
};

void write_manifest(json_writer& w, const pending_manifest& manifest) {
  w.member("hash", manifest.info.hash).member("source", manifest.info.source).member("chunks", manifest.chunks);
  w.member("digest", manifest.text_digest).member("paged", manifest.paged).key("kept").begin_array();
  for (const auto& run : manifest.kept)
    w.begin_array().value(run.index).value(run.current_index).value(run.count).end_array();
  w.end_array();
  if (!manifest.error.empty()) w.member("error", manifest.error);
  if (!manifest.replaces.empty()) w.member("replaces", manifest.replaces);
  if (!manifest.info.numbering) return;
  w.key("numbers").begin_array();
  for (const auto& run : *manifest.info.numbering)
    w.begin_array().value(run.index).value(run.first).value(run.count).end_array();
  w.end_array();
}

template <class Run>
std::vector<Run> runs_in(json_value list) {
  std::vector<Run> runs;
  if (!list.is_array()) return runs;
  for (const auto element : list.as_array()) {
    const json_value run(element);
    if (!run.is_array() || run.size() != 3) continue;
    std::vector<std::uint64_t> numbers;
    for (const auto number : run.as_array()) numbers.push_back(number_in(json_value(number)));
    runs.push_back({numbers[0], numbers[1], numbers[2]});
  }
  return runs;
}

}  // namespace

stored_chunk::stored_chunk(point stored, seq_no seq) : data(std::move(stored)), version(seq) {
  thread_local json_parser parser;
  const auto payload = parse_payload(parser, data.payload);
  content = text_in(payload["content"]);
  heading = text_in(payload["heading"]);
  context = context_in(payload);
  hash = text_in(payload["chunk_hash"]);
  if (page_members_of(payload).label) page_label = text_in(payload["page_label"]);
  index = number_in(payload["chunk_index"]);
  body = number_in(payload["staged"]["body"]);
}

chunk_draft stored_chunk::draft() const {
  return {{content, body, heading, context}, hash, data.vector.empty() ? nullptr : &data.vector, page_label};
}

bool is_chunk_member(std::string_view name, page_members pages) {
  constexpr std::array<std::string_view, 12> names = {
      "content",       "parent_id",     "chunk_index",     "heading",         "line",  "offset", "chunk_hash",
      "overlap_bytes", "document_hash", "document_source", "document_chunks", "staged"};
  return std::ranges::find(names, name) != names.end() || name == chunk_context_member ||
         (pages.number && name == "page") || (pages.label && name == "page_label");
}

page_members page_members_of(json_value payload) {
  if (!payload.is_object()) return {};
  page_members found;
  for (const auto member : payload.as_object()) {
    if (member.key == "line") return found;
    found.number = found.number || member.key == "page";
    found.label = found.label || member.key == "page_label";
  }
  return {};
}

bool has_pages(std::span<const chunk_draft> chunks) {
  return std::ranges::any_of(chunks, [](const auto& one) { return one.content.find('\f') != std::string_view::npos; });
}

void label_pages(std::span<chunk_draft> chunks, std::span<const std::string> labels) {
  text_position at;
  for (auto& chunk : chunks) {
    const auto page = at.enter(chunk.content).page;
    chunk.page_label = page <= labels.size() && !labels[page - 1].empty() ? labels[page - 1] : std::to_string(page);
  }
}

std::vector<std::string> page_labels_of(std::span<const chunk_draft> chunks) {
  std::vector<std::string> labels;
  text_position at;
  for (const auto& chunk : chunks) {
    const auto page = at.enter(chunk.content).page;
    if (chunk.page_label.empty()) continue;
    labels.resize(page);
    labels.back() = chunk.page_label;
  }
  return labels;
}

std::vector<chunk_identity> identities_of(std::span<const chunk_draft> chunks) {
  std::vector<chunk_identity> identities;
  identities.reserve(chunks.size());
  for (const auto& chunk : chunks) identities.emplace_back(chunk.content, chunk.heading);
  return identities;
}

std::string staged_id(const std::string& document, std::size_t index) {
  return document + "#0" + std::to_string(index + 1);
}
std::string head_id(const std::string& document) { return document + "#00"; }
std::string_view document_of(std::string_view chunk) { return chunk.substr(0, chunk.find('#')); }

std::vector<std::string> payloads_of(const std::string& document, const version_info& info,
                                     std::span<const chunk_draft> chunks) {
  const bool paged = has_pages(chunks);
  std::vector<std::string> payloads;
  payloads.reserve(chunks.size());
  text_position at;
  for (const auto& chunk : chunks) {
    work_limit::check();
    const auto index = payloads.size();
    const auto offset = at.offset;
    const auto first_word = at.enter(chunk.content);
    auto& payload = payloads.emplace_back();
    json_writer w(payload);
    w.begin_object().member("content", chunk.content).member("parent_id", document).member("chunk_index", index);
    if (!chunk.heading.empty()) w.member("heading", chunk.heading);
    if (!chunk.context.empty()) w.member(chunk_context_member, chunk.context);
    if (paged) w.member("page", first_word.page);
    if (!chunk.page_label.empty()) w.member("page_label", chunk.page_label);
    w.member("line", first_word.line).member("offset", offset);
    if (!chunk.hash.empty()) w.member("chunk_hash", chunk.hash);
    if (index == 0) {
      w.member("document_hash", info.hash).member("document_chunks", chunks.size());
      if (!info.source.empty()) w.member("document_source", info.source);
      if (chunks.size() > 1) w.member("overlap_bytes", 0);  // for the routes that join a text's chunks
    }
    if (info.metadata.size() > 2) payload.append(",").append(info.metadata, 1, info.metadata.size() - 2);
    payload += '}';
  }
  return payloads;
}

std::string staged_payload(std::string_view payload, std::uint64_t body, const pending_manifest* manifest) {
  thread_local json_parser parser;
  std::string staged;
  json_writer w(staged);
  w.begin_object();
  if (const auto given = parse_payload(parser, payload); given.is_object())
    for (const auto member : given.as_object())
      if (member.key != "staged") w.member_raw(member.key, json_value(member.value).to_text());
  w.key("staged").begin_object().member("body", body);
  if (manifest != nullptr) write_manifest(w, *manifest);
  w.end_object().end_object();
  return staged;
}

std::optional<pending_manifest> manifest_in(std::string_view payload) {
  json_parser parser;
  const auto stored = parse_payload(parser, payload);
  const auto staged = stored["staged"];
  if (number_in(staged["chunks"]) == 0) return std::nullopt;
  const bool paged = staged["paged"].is_bool() && staged["paged"].as_bool();
  return pending_manifest{
      {text_in(staged["hash"]), text_in(staged["source"]), metadata_in(stored),
       staged["numbers"].is_array() ? chunk_numbering(runs_in<number_run>(staged["numbers"])) : std::nullopt},
      number_in(staged["chunks"]),
      text_in(staged["digest"]),
      paged,
      runs_in<kept_run>(staged["kept"]),
      text_in(staged["error"]),
      text_in(staged["replaces"])};
}

std::optional<published_version> version_in(std::string_view payload) {
  thread_local json_parser parser;
  const auto stored = parse_payload(parser, payload);
  if (!stored["document_hash"].is_string()) return std::nullopt;
  return published_version{{text_in(stored["document_hash"]), text_in(stored["document_source"]), metadata_in(stored)},
                           number_in(stored["document_chunks"])};
}

std::string metadata_of_chunk(std::string_view payload) {
  json_parser parser;
  const auto stored = parse_payload(parser, payload);
  return stored.is_object() ? metadata_in(stored) : "{}";
}

}  // namespace waggle::documents
