#include "net/embedding/rerank_wire.hpp"

#include <cmath>
#include <limits>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "net/embedding/embedding_wire.hpp"

namespace waggle {

std::string rerank_request_body(const embedding_provider& provider, std::string_view query,
                                std::span<const std::string> texts) {
  const bool tei = provider.protocol == provider_protocol::tei;
  std::string body;
  json_writer w(body);
  w.begin_object();
  if (tei && !provider.extra_body.contains("truncate")) w.member("truncate", true);
  if (!tei && !provider.model.empty()) w.member("model", provider.model);
  for (const auto& [name, json] : provider.extra_body)
    if (json != "null") w.member_raw(name, json);
  w.member("query", query).key(tei ? "texts" : "documents").begin_array();
  for (const auto& text : texts) w.value(text);
  w.end_array().end_object();
  return body;
}

std::size_t rerank_answer_bytes_max(std::size_t request_bytes, std::size_t texts) {
  constexpr std::size_t escaped = 6, result_bytes = 256, rest_bytes = 64 * 1024;
  return rest_bytes + texts * result_bytes + escaped * request_bytes;
}

result<std::vector<float>> read_rerank_answer(const embedding_provider& provider, std::string_view body,
                                              std::size_t count) {
  const bool tei = provider.protocol == provider_protocol::tei;
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return provider_failed(provider, "its answer is not JSON");
  const auto results = tei ? *root : (*root)[(*root)["results"].present() ? "results" : "data"];
  if (!results.is_array()) return provider_failed(provider, "its answer has no list of scores; check its `protocol`");
  if (results.size() != count)
    return provider_failed(
        provider, "it answered " + std::to_string(results.size()) + " scores for " + std::to_string(count) + " texts");
  std::vector<float> scores(count, std::numeric_limits<float>::quiet_NaN());
  for (const auto element : results.as_array()) {
    const json_value item(element);
    std::uint64_t index = 0;
    if (!item["index"].get_uint64(index) || index >= count || !std::isnan(scores[index]))
      return provider_failed(provider, "its answer has a bad index");
    const auto score = item[tei ? "score" : "relevance_score"];
    if (!score.is_number() || std::abs(score.as_double()) > std::numeric_limits<float>::max())
      return provider_failed(provider, "its answer has a score that is not a 32-bit float");
    scores[index] = static_cast<float>(score.as_double());
  }
  return scores;
}

}  // namespace waggle
