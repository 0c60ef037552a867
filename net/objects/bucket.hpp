#pragma once
// A bucket of an S3-compatible service: whole objects are put, read in pieces and deleted. Calls are coroutines on their caller's context; any
// thread. Each request is signed, is tried again with growing pauses while it makes sense, and has an end.
//
//   put ─▶ what an interrupted one left is given up ─▶ parts, each with its SHA-256 ─▶ all of them become the object ─▶ is it as long?
#include "actors/protocol/object_store.hpp"
#include "base/clock.hpp"
#include "config/bucket_settings.hpp"
#include "metrics/metrics.hpp"
#include "net/http/client.hpp"

namespace waggle {

class runtime;

class bucket final : public object_store {
 public:
  /// `config` outlives it.
  bucket(runtime& rt, const bucket_settings& config, const clock& time, metric_registry& metrics);

  reply<void> put(std::string key, std::uint64_t bytes, source from, const std::atomic<bool>& stop) override;
  reply<void> put_small(std::string key, std::string content) override;
  reply<std::optional<std::string>> get(std::string key, std::uint64_t offset) override;
  reply<std::optional<std::string>> get_range(std::string key, std::uint64_t offset, std::size_t length) override;
  reply<void> remove(std::string key) override;
  reply<bool> create(std::string key, std::string content) override;
  reply<void> remove_small(std::string key) override;
  reply<void> destroy(std::string key) override;
  reply<listing> list(std::string prefix, std::string after) override;
  std::string prefix() const override { return config_.prefix.empty() ? "" : config_.prefix + "/"; }

 private:
  /// Bytes of an object that is being put, and their SHA-256 as lower-case hex.
  struct part {
    std::string bytes, sha256;
    std::string md5;  ///< base64; a bucket with Object Lock requires it
  };
  /// Computes the checksums, which takes milliseconds for a full part.
  static part make_part(std::string bytes);
  struct question {
    std::string_view method;
    std::string key;  ///< "" = the bucket itself
    std::vector<std::pair<std::string, std::string>> query = {};
    std::vector<http_header> headers = {};
    part content = {};
    std::size_t answer_bytes_max = 0;  ///< beside what any answer may have
    bool cleanup = false;              ///< backups work without it, so statuses 400, 403 and 501 are no errors
    bool urgent = false;               ///< a request waits for it
  };
  struct purpose;
  static const purpose& purpose_of(const bucket_settings& config);
  failure no_answer(std::string why) const;
  /// Of status 2xx, 404, 412 or 416.
  reply<http_client_reply> ask(question what);
  result<http_client_request> compose(const question& what, const s3_credentials& credentials) const;
  reply<void> put_parts(const std::string& key, const std::string& upload, std::uint64_t bytes, const source& from, const std::atomic<bool>& stop);
  reply<void> give_up(std::string key, std::string upload);
  reply<void> give_up_all(std::string key);

  const bucket_settings& config_;
  const purpose& purpose_;
  runtime& rt_;
  std::atomic<bool> warned_of_cleanup_{false};
  const clock& time_;
  http_client http_;
  metric_family& requests_;
  counter_cell& sent_;
};

}  // namespace waggle
