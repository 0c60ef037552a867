#pragma once
// Embedding providers by name: `bm25`, built in, and any number of OpenAI-compatible endpoints; rerankers; and the extractor. They are read
// from the file that the key `embedding.providers_file` names (docs/reference/configuration.md). Owned by the node; the list is immutable after
// start; any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/protocol/embedder.hpp"
#include "actors/protocol/file_extractor.hpp"
#include "net/http/client.hpp"

namespace waggle {

class fair_semaphore;

/// OpenAI's embeds; Cohere's and TEI's rerank; `extract` is that of waggle-extract.
enum class provider_protocol : std::uint8_t { openai, cohere, tei, extract };

struct embedding_provider {
  std::string name;
  http_client_url url;
  std::string model;             ///< "" = not sent
  std::string api_key;           ///< "" = none; never logged or shown
  std::uint32_t dimension = 0;   ///< of its vectors
  int timeout_ms = 10000;        ///< of one call
  std::size_t batch_max = 32;    ///< texts per call; the default is that of Text Embeddings Inference
  /// Bytes of text per call. A token has at least one byte, so the default stays below OpenAI's 300,000 tokens.
  std::size_t batch_bytes_max = 256 * 1024;
  std::string api_key_header;    ///< carries the bare key; "" = Authorization, as a bearer token
  bool send_dimensions = false;  ///< asks the model to shorten its vectors to `dimension`
  provider_protocol protocol = provider_protocol::openai;
  std::size_t concurrency = 64;            ///< calls in flight
  std::size_t chunk_size = 0;              ///< the default for texts that it embeds; 0: the node's
  std::vector<std::string> model_aliases;  ///< other names of the same model
  /// Members of every request, as JSON. They replace the usual ones, and "null" omits one.
  std::map<std::string, std::string> extra_body;
  /// Further members by the call's `embedding_use`, which replace those.
  std::map<std::string, std::string> query_body, document_body, no_truncation_body;
  std::string query_prefix, document_prefix;
  std::size_t max_tokens = 0;  ///< that the model reads; 0: not known

  bool embeds() const { return protocol == provider_protocol::openai; }
  bool extracts() const { return protocol == provider_protocol::extract; }
  bool reranks() const { return !embeds() && !extracts(); }
};

class embeddings final : public embedder, public file_extractor {
 public:
  explicit embeddings(std::vector<embedding_provider> providers = {});

  std::vector<listed> list(std::size_t default_dimension) const override;
  result<void> check(const std::string& provider, std::size_t dimension) const override;
  result<std::size_t> dimension(const std::string& provider, std::size_t default_dimension) const override;
  bool is_remote(const std::string& provider) const override { return providers_.contains(provider); }
  std::string_view model(const std::string& provider) const override;
  std::size_t chunk_size(const std::string& provider) const override;
  std::size_t max_tokens(const std::string& provider) const override;
  embedding_roles roles(const std::string& provider) const override;
  result<void> check_model(const std::string& provider, std::string_view model) const override;
  call_plan plan(const std::string& provider, std::span<const std::string> texts) const override;
  boost::asio::awaitable<result<batch>> fetch(const std::string& provider, std::span<const std::string> texts, const caller& who) override;
  result<std::string> reranker(const std::string& wanted) const override;
  boost::asio::awaitable<result<std::vector<float>>> score(const std::string& reranker, std::string_view query,
                                                           std::span<const std::string> texts, const caller& who) override;
  bool has_extractor() const override { return extractor_.has_value(); }
  boost::asio::awaitable<result<decoding>> extract(std::string_view bytes, std::string_view media_type, const caller& who) override;
  /// Calls that wait for their turn, at all providers.
  std::size_t calls_waiting() const;

 private:
  /// The provider's failure if it rejects even a harmless text, as some do for a wrong key. Otherwise `rejection`.
  boost::asio::awaitable<failure> blame(const embedding_provider& p, failure rejection, const caller& who);
  /// The body of the answer to `request`, which is about `query` and `texts`. On the caller's context, in the tenant's turn, also within the
  /// provider's own timeout. Transient failures are retried.
  boost::asio::awaitable<result<std::string>> post(const embedding_provider& p, const http_client_request& request,
                                                   std::string_view query, std::span<const std::string> texts, const caller& who,
                                                   bool logs_refusal = true);

  std::map<std::string, embedding_provider> providers_, rerankers_;
  std::optional<embedding_provider> extractor_;
  std::map<std::string, std::shared_ptr<fair_semaphore>> turns_;  ///< of all
  std::map<std::string, std::atomic<std::int64_t>> resumes_ms_;   ///< of all: when the last Retry-After ends
  http_client client_;
};

}  // namespace waggle
