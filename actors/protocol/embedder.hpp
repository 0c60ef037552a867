#pragma once
// Embedding and reranking providers by name, as the actors see them. net/embedding implements it. Owned by the node;
// any thread.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/embedding_roles.hpp"

namespace waggle {

class embedder {
 public:
  using vectors = std::vector<std::vector<float>>;
  /// The CPU work that yields the vectors of a batch. The caller runs it in the tenant's queue, possibly twice.
  using batch = std::function<result<vectors>()>;
  struct listed {
    std::string name;
    std::size_t dimension;
  };
  /// Tenants take turns at a provider.
  struct caller {
    tenant_id tenant;
    int deadline_ms = 0;
    std::string_view traceparent;
    embedding_use use = {};
  };
  struct call_plan {
    std::vector<std::span<const std::string>> batches;  ///< the texts of each call
    std::size_t concurrency = 1;
    int timeout_ms = 0;  ///< of one call
  };

  virtual std::vector<listed> list(std::size_t default_dimension) const = 0;
  /// UNSUPPORTED_PROVIDER with details{requested,available}, or INVALID_DIMENSION for an endpoint with another
  /// dimension.
  virtual result<void> check(const std::string& provider, std::size_t dimension) const = 0;
  virtual result<std::size_t> dimension(const std::string& provider, std::size_t default_dimension) const = 0;
  /// False for the built-in provider, `bm25`.
  virtual bool is_remote(const std::string& provider) const = 0;
  /// The model that the provider is configured with; "" if it names none, or is unknown.
  virtual std::string_view model(const std::string& provider) const = 0;
  /// Bytes of text that its model reads whole; 0 if that is not configured.
  virtual std::size_t chunk_size(const std::string& provider) const = 0;
  /// Tokens that its model reads; 0 if that is not configured.
  virtual std::size_t max_tokens(const std::string& provider) const = 0;
  virtual embedding_roles roles(const std::string& provider) const = 0;
  /// UNSUPPORTED_MODEL if the provider's vectors cannot be compared with those of `model`.
  virtual result<void> check_model(const std::string& provider, std::string_view model) const = 0;
  /// How a remote provider takes these texts.
  virtual call_plan plan(const std::string& provider, std::span<const std::string> texts) const = 0;
  /// Sends a remote provider one batch of a plan. NOT_READY when the provider
  /// fails, VALIDATION_ERROR when it rejects the texts, DEADLINE_EXCEEDED after the caller's deadline.
  virtual boost::asio::awaitable<result<batch>> fetch(const std::string& provider, std::span<const std::string> texts,
                                                      const caller& who) = 0;

  /// The reranker of that name or, for "", the only one. Else UNSUPPORTED_PROVIDER with details{requested,available}.
  virtual result<std::string> reranker(const std::string& wanted) const = 0;
  /// As `fetch`: the relevance to `query` of as many texts as fit into one call, higher for better ones.
  virtual boost::asio::awaitable<result<std::vector<float>>> score(const std::string& reranker, std::string_view query,
                                                                   std::span<const std::string> texts,
                                                                   const caller& who) = 0;

 protected:
  ~embedder() = default;
};

/// A provider that fails on this text fails on all.
inline constexpr std::string_view harmless_text = "test";

/// Sending the same texts again would not help.
inline bool is_provider_rejection(const failure& why) { return why.reason == failure_reason::provider_rejection; }

}  // namespace waggle
