#pragma once
// The service that turns PDF, Office and HTML files into Markdown (ADR 0115). net/embedding implements it. Owned by the
// node; any thread.
#include "actors/protocol/embedder.hpp"

namespace waggle {

struct extracted_file {
  std::string text, title;
  std::vector<std::string> warnings;
  /// If the file gives no text: a sentence that does not name it, and a word such as `scanned`.
  std::string error, reason;
  std::vector<std::string> page_labels = {};
};

class file_extractor {
 public:
  /// The CPU work that reads the service's answer. The caller runs it in the tenant's queue, possibly twice.
  using decoding = std::function<result<extracted_file>()>;

  virtual bool has_extractor() const = 0;
  /// Needs `has_extractor`. NOT_READY when the service fails, DEADLINE_EXCEEDED after the caller's deadline.
  virtual boost::asio::awaitable<result<decoding>> extract(std::string_view bytes, std::string_view media_type,
                                                           const embedder::caller& who) = 0;

 protected:
  ~file_extractor() = default;
};

}  // namespace waggle
