#pragma once
// The routes for one collection's documents, with the retries of an import. One thread at a time.
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/json.hpp"
#include "tools/wagglectl/import/batch_sender.hpp"

namespace waggle::ctl {

struct known_document {
  std::string hash, source, status, error;
};
using known_documents = std::map<std::string, known_document>;  ///< by id

struct put_answer {
  std::string error;  ///< "": accepted
  bool changed = false;
  std::uint64_t chunks_to_embed = 0;
};

struct backlog_state {
  std::uint64_t chunks = 0, failed = 0, chunks_max = 0;
  std::string stalled;
};

class document_client {
 public:
  document_client(batch_sender sender, const std::string& collection);

  /// Fails if the collection takes no documents, or not from this key. It writes nothing.
  outcome<void> check_support();
  /// `status` may be "".
  outcome<known_documents> list(const std::string& status);
  /// `items` are JSON objects. One answer for each.
  outcome<std::vector<put_answer>> put(const std::vector<std::string>& items);
  /// One that is not there is no failure.
  outcome<void> remove(const std::string& id);
  /// "" if it is gone, or has lost chunks.
  outcome<std::string> stored_text(const std::string& id);
  /// JSON; "" if it is gone.
  outcome<std::string> stored_metadata(const std::string& id);
  outcome<bool> is_pending(const std::string& id);
  /// After at most `wait_ms`, or as soon as no more than `until_chunks` are left.
  outcome<backlog_state> backlog(int wait_ms, std::uint64_t until_chunks);

  std::uint64_t retries() const { return retries_; }

 private:
  outcome<http_response> send(std::string method, const std::string& path, std::string body = {});
  /// Of a 2xx response; valid until the next call.
  outcome<json_value> json_of(const outcome<http_response>& response);

  batch_sender sender_;
  const std::string collection_path_;
  json_parser parser_;
  std::uint64_t retries_ = 0;
};

}  // namespace waggle::ctl
