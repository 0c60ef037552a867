#include "net/embedding/embedding_wire.hpp"

#include <algorithm>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "net/embedding/provider_error.hpp"

namespace waggle {
namespace {
std::string title_of(const embedding_provider& p) { return (p.extracts() ? "Extractor '" : p.reranks() ? "Reranker '" : "Embedding provider '") + p.name + "'"; }
}  // namespace

std::size_t embedding_batch_size(const embedding_provider& p, std::span<const std::string> texts) {
  std::size_t count = 0, bytes = 0;
  for (const auto& text : texts.first(std::min(p.batch_max, texts.size()))) {
    bytes += text.size();
    if (count > 0 && bytes > p.batch_bytes_max) break;
    ++count;
  }
  return count;
}

failure provider_rejected(const embedding_provider& p, int status, std::span<const std::string> texts) {
  std::size_t longest = 0;
  for (const auto& text : texts) longest = std::max(longest, text.size());
  const auto reason = "it answered status " + std::to_string(status);
  const auto hint = std::ranges::any_of(texts, [](const auto& text) { return text.empty(); })
                        ? "Remove the empty text"
                        : "The longest text has " + std::to_string(longest) + " bytes; shorten or chunk texts above the model's limit";
  std::string details;
  json_writer(details).begin_object().member("provider", p.name).member("reason", reason).end_object();
  failure why(ec::validation_error, failure_reason::provider_rejection,
              title_of(p) + " rejected the input: " + reason + ". " + hint + ". The node's log has the provider's explanation");
  why.details = std::move(details);
  return why;
}

std::string embedding_request(const embedding_provider& p, std::span<const std::string> texts, const embedding_use& use) {
  // The first to name a member wins.
  auto members = use.untruncated ? p.no_truncation_body : std::map<std::string, std::string>();
  if (use.members == embedding_role::query) members.insert(p.query_body.begin(), p.query_body.end());
  if (use.members == embedding_role::document) members.insert(p.document_body.begin(), p.document_body.end());
  members.insert(p.extra_body.begin(), p.extra_body.end());
  std::string body;
  json_writer w(body);
  w.begin_object();
  if (!p.model.empty()) w.member("model", p.model);
  if (p.send_dimensions) w.member("dimensions", p.dimension);
  w.key("input").begin_array();
  for (const auto& text : texts) w.value(use.prefix + text);
  w.end_array();
  if (!members.contains("encoding_format")) w.member("encoding_format", "float");
  for (const auto& [name, json] : members)
    if (json != "null") w.member_raw(name, json);
  w.end_object();
  return body;
}

std::size_t embedding_answer_bytes_max(const embedding_provider& p, std::size_t texts) {
  constexpr std::size_t number_bytes = 48, vector_bytes = 1024, rest_bytes = 64 * 1024;
  return rest_bytes + texts * (vector_bytes + number_bytes * p.dimension);
}

failure provider_failed(const embedding_provider& p, const std::string& reason, const std::string& detail) {
  std::string details;
  json_writer(details).begin_object().member("provider", p.name).member("reason", reason).end_object();
  failure f(ec::not_ready, title_of(p) + " failed: " + reason + ". Check that it is running, and its url, model and API key; the node's log has details", std::move(details));
  f.log_text = "embedding provider " + p.name + ": " + reason;
  if (!detail.empty()) f.log_text += " (" + detail + ")";
  f.retry_after_seconds = 1;
  return f;
}

result<std::vector<std::vector<float>>> read_embedding_answer(const embedding_provider& p, std::string_view body,
                                                              std::size_t count) {
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return provider_failed(p, "its answer is not JSON");
  const auto data = (*root)["data"];
  if (!data.is_array()) return provider_failed(p, "its answer has no list of embeddings");
  if (data.size() != count)
    return provider_failed(p, "it answered " + std::to_string(data.size()) + " embeddings for " +
                                  std::to_string(count) + " texts");
  std::vector<std::vector<float>> vectors(count);
  std::uint64_t next = 0;
  for (const auto element : data.as_array()) {
    const json_value item(element);
    std::uint64_t index = next++;
    if (item["index"].present() && !item["index"].get_uint64(index)) index = count;
    if (index >= count || !vectors[index].empty()) return provider_failed(p, "its answer has a bad index");
    auto& v = vectors[index];
    if (auto read = read_floats(item["embedding"], "embedding", v); !read)
      return provider_failed(p, "its answer has an embedding that is not a list of 32-bit floats");
    if (v.size() != p.dimension)
      return as_permanent(provider_failed(p, "it answered dimension " + std::to_string(v.size()) + ", not " +
                                                 std::to_string(p.dimension)));
    if (std::all_of(v.begin(), v.end(), [](float x) { return x == 0; }))
      return provider_failed(p, "it answered a vector of zeros");
  }
  return vectors;
}

}  // namespace waggle
