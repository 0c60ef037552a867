#pragma once
// Embedding providers by name: `bm25`, built in, and any number of OpenAI-compatible endpoints, read from the file that
// the key `embedding.providers_file` names (docs/reference/configuration.md). Owned by the node; the list is immutable after
// start; any thread.
#include <boost/asio/awaitable.hpp>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/error.hpp"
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

class embeddings {
 public:
  explicit embeddings(std::vector<embedding_provider> providers = {});

  struct listed {
    std::string name;
    std::size_t dimension;
  };
  std::vector<listed> list(std::size_t default_dimension) const;
  /// UNSUPPORTED_PROVIDER with details{requested,available}, or INVALID_DIMENSION for an endpoint with another dimension.
  result<void> check(const std::string& provider, std::size_t dimension) const;
  result<std::size_t> dimension(const std::string& provider, std::size_t default_dimension) const;
  /// The endpoint of that name; nullptr for `bm25` and for names that nobody configured.
  const embedding_provider* endpoint(const std::string& provider) const;
  /// One call: the body of the answer to these texts. On the caller's context, within `deadline_ms` and the provider's
  /// own timeout. Errors: not_ready when the endpoint fails, deadline_exceeded when the caller's time is over. `trace`: the
  /// traceparent of the request that it is for. Statuses 408, 429 and 5xx are retried; rejected texts are a validation_error.
  boost::asio::awaitable<result<std::string>> call(const embedding_provider& provider,
                                                   std::span<const std::string> texts, int deadline_ms,
                                                   std::string_view trace);

 private:
  std::map<std::string, embedding_provider> providers_;
  http_client client_;
};

}  // namespace waggle
