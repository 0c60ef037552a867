#include "actors/documents/version_drafts.hpp"

#include <algorithm>

#include "actors/operations/text_chunks.hpp"
#include "actors/operations/vector_source.hpp"
#include "base/checksum.hpp"
#include "base/crypto.hpp"
#include "base/limits.hpp"
#include "base/memory_budget.hpp"
#include "storage/format_gate.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/text/embedding.hpp"
#include "storage/text/token_estimate.hpp"

namespace waggle::documents {
namespace {

constexpr std::size_t chunk_overhead_bytes = 256;

chunk_limits limits_for(const embedder& providers, const std::string& provider, const std::string& prefix) {
  constexpr std::size_t special_tokens = 2;
  const auto stated_bytes = providers.chunk_size(provider);
  const auto bytes = stated_bytes != 0 ? stated_bytes : ops::text_options().chunk_size;
  if (!providers.is_remote(provider)) return {bytes, bytes};
  // A chunk size allows about 3.5 bytes for each of the model's tokens.
  const auto stated_tokens = providers.max_tokens(provider);
  const auto tokens = stated_tokens != 0 ? stated_tokens : bytes * 2 / 7;
  return {bytes, tokens - std::min(tokens, special_tokens + estimate_tokens(prefix))};
}

/// They refer to the parser of `metadata`.
document_names names_in(json_value metadata) {
  const auto text = [metadata](std::string_view name) {
    return metadata[name].is_string() ? trim_space(metadata[name].as_string()) : std::string_view();
  };
  // Without its folder, so that a file that is moved keeps its vectors.
  const auto path = text("file_path");
  return {path.substr(path.find_last_of("/\\") + 1), text("title")};
}

result<void> check_metadata(const std::string& metadata, page_members pages) {
  json_parser parser;
  const auto parsed = parser.parse(metadata.empty() ? "{}" : metadata);
  if (!parsed) return parsed.error();
  for (const auto member : parsed->as_object())
    if (is_chunk_member(member.key, pages))
      return failure::validation("metadata." + std::string(member.key),
                                 "is a member of each chunk's payload; rename it");
  return {};
}

}  // namespace

version_drafter::version_drafter(const ops::context& c, const collection_record& collection)
    : dimension_(collection.config.dimension),
      has_model_(ops::has_model(collection)),
      embeds_(ops::embeds_texts(ops::known_vector_source(collection))),
      writes_version_2_(c.db.all_speak(format_gate::release_0_4)),
      bytes_max_(std::min(limits::log_entry_bytes_max * 3 / 4, c.db.memory().limit() / copies_of_put)) {
  const auto schema = collection.schema();
  const auto& provider = collection.config.embedding_provider;
  const auto& roles = schema->roles();
  for (const auto* part : {&provider, &schema->embedding_model(), &roles.document_prefix})
    model_.append(std::to_string(part->size())).append(":").append(*part);
  model_ += roles.has_members ? '1' : '0';
  limits_ = limits_for(c.db.providers(), provider, roles.document_prefix);
}

std::size_t version_drafter::estimate_bytes(const document_input& input) const {
  const auto chunks = 2 * input.text.size() / limits_.bytes + 1;
  return input.text.size() + chunks * (input.info.metadata.size() + dimension_ * sizeof(float) + chunk_overhead_bytes);
}

std::string version_drafter::hash_of(const document_chunk& chunk) const {
  constexpr std::size_t hash_bytes = 12;
  const auto digest = sha256(model_ + chunk.model_input());
  return base64url_encode(std::string(digest.begin(), digest.begin() + hash_bytes));
}

std::vector<document_chunk> version_drafter::cut(const document_input& input, const stored_document& stored,
                                                 chunk_limits limits) const {
  // The pending version is the more like this one. Cutting alike also makes a repeated put change nothing.
  auto earlier = pending_chunks(stored);
  if (earlier.empty() && stored.published())
    for (const auto& chunk : stored.current) earlier.push_back(chunk.draft());
  std::vector<std::string_view> contents;
  contents.reserve(earlier.size());
  for (const auto& chunk : earlier) contents.push_back(chunk.content);
  json_parser parser;
  const auto metadata = parser.parse(input.info.metadata);
  const auto names = metadata ? names_in(*metadata) : document_names();
  auto chunks = cut_document(input.text, input.syntax, limits, contents, names);
  if (!writes_version_2_)
    for (auto& chunk : chunks) chunk.context.clear();
  // Earlier chunks without a context have no vector to keep then, and are too long to fit beside one.
  const auto adds_to_heading = [](const document_chunk& one) { return one.context.size() > one.heading.size(); };
  if (!earlier.empty() && std::ranges::any_of(chunks, adds_to_heading) &&
      std::ranges::none_of(earlier, adds_to_heading))
    return cut_document(input.text, input.syntax, limits, {}, names);
  return chunks;
}

result<new_version> version_drafter::draft(const document_input& input, const stored_document& stored) {
  const auto each =
      input.info.metadata.size() + 2 * input.id.size() + dimension_ * sizeof(float) + chunk_overhead_bytes;
  auto limits = limits_;
  limits.chunks = (bytes_max_ - std::min(bytes_max_, input.text.size())) / each;
  auto chunks = cut(input, stored, limits);
  if (chunks.empty()) return failure::validation("text", "must have more than white space");
  auto bytes = input.text.size() + chunks.size() * each;
  for (const auto& chunk : chunks) bytes += chunk.context.size();
  if (bytes > bytes_max_)
    return failure(ec::payload_too_large, "Its chunks, each with a vector and the metadata, exceed " +
                                              std::to_string(bytes_max_ >> 20U) + " MiB; split it");
  new_version version{input.info, {}};
  version.chunks.reserve(chunks.size());
  for (auto& one : chunks) {
    work_limit::check();
    auto& chunk = version.chunks.emplace_back(chunk_draft{std::move(one)});
    if (has_model_) {
      chunk.hash = hash_of(chunk);
    } else {
      chunk.vector = &word_hashes_.emplace_back(embeds_ ? dimension_ : 0);
      if (embeds_) bm25_embedding(chunk.model_input(), word_hashes_.back());
    }
  }
  const bool paged = has_pages(version.chunks);
  if (!paged && !input.page_labels.empty())
    return failure::validation("page_labels", "needs a text with pages; end each with a form feed");
  const page_members pages{paged, paged && writes_version_2_ && !input.page_labels.empty()};
  if (pages.label) label_pages(version.chunks, input.page_labels);
  if (auto valid = check_metadata(input.info.metadata, pages); !valid) return valid.error();
  version.info.numbering = {};
  if (writes_version_2_)
    version.info.numbering =
        number_chunks(identities_of(version.chunks), input.follows ? *input.follows : numbered_chunks(stored));
  reuse_vectors(version.chunks, stored.current);
  reuse_vectors(version.chunks, stored.staged);
  return version;
}

}  // namespace waggle::documents
