#pragma once
// Embedding providers by name: `bm25`, built in, and any number of OpenAI-compatible endpoints, read from the file that
// the key `embedding.providers_file` names (docs/reference/configuration.md). Owned by the node; the list is immutable after
// start; any thread.
#include <boost/asio/awaitable.hpp>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "actors/protocol/embedder.hpp"
#include "net/http/client.hpp"

namespace waggle {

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
};

class embeddings final : public embedder {
 public:
  explicit embeddings(std::vector<embedding_provider> providers = {});

  std::vector<listed> list(std::size_t default_dimension) const override;
  result<void> check(const std::string& provider, std::size_t dimension) const override;
  result<std::size_t> dimension(const std::string& provider, std::size_t default_dimension) const override;
  bool is_remote(const std::string& provider) const override { return providers_.contains(provider); }
  /// On the caller's context, also within the provider's own timeout. Statuses 408, 429 and 5xx are retried.
  boost::asio::awaitable<result<batch>> fetch(const std::string& provider, std::span<const std::string> texts,
                                              int deadline_ms, std::string_view trace) override;

 private:
  std::map<std::string, embedding_provider> providers_;
  http_client client_;
};

}  // namespace waggle
