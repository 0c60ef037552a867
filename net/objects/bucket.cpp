#include "net/objects/bucket.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <random>

#include "actors/runtime/async_event.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/crypto.hpp"
#include "base/log.hpp"
#include "base/url.hpp"
#include "net/http/content_md5.hpp"
#include "net/objects/request_signature.hpp"
#include "net/objects/xml_answer.hpp"

namespace waggle {
namespace {
constexpr int tries_max = 5;
constexpr std::int64_t pause_first_ms = 200, pause_max_ms = 10'000;
constexpr int timeout_ms = 300'000;  ///< of one part on a slow line
constexpr int control_timeout_ms = 30'000;  ///< of a request that transfers no data
constexpr std::size_t plain_answer_bytes_max = 1u << 20;
constexpr std::size_t parts_max = 10'000;  ///< the protocol's

/// Full jitter: many nodes that lost the same service don't come back at the same time.
std::chrono::milliseconds pause_before(int attempt) {
  thread_local std::minstd_rand chance(std::random_device{}());
  const auto most = std::min(pause_first_ms << attempt, pause_max_ms);
  return std::chrono::milliseconds(std::uniform_int_distribution<std::int64_t>(most / 2, most)(chance));
}

/// S3 reports some transient failures with status 400 or 409.
bool worth_repeating(int status, std::string_view code) {
  constexpr std::string_view transient[] = {"RequestTimeout", "IncompleteBody", "BadDigest", "OperationAborted", "SlowDown", "Throttling",
                                           "ExpiredToken", "ConditionalRequestConflict"};
  return status >= 500 || status == 307 || status == 429 || status == 408 || std::ranges::count(transient, code) > 0;
}

bool is_ip_literal(const std::string& host) {
  boost::system::error_code error;
  boost::asio::ip::make_address(host, error);
  return !error;
}

auto& requests_to(std::string_view section, metric_registry& metrics) {
  if (section == "archive.s3")
    return metrics.family(metric_kind::counter, "waggle_archive_bucket_requests_total", "Requests to the S3 bucket for the archive, by outcome", {"method", "outcome"});
  if (section == "offload.s3")
    return metrics.family(metric_kind::counter, "waggle_offload_bucket_requests_total", "Requests to the S3 bucket for offloaded tenants, by outcome", {"method", "outcome"});
  return metrics.family(metric_kind::counter, "waggle_bucket_requests_total", "Requests to the S3 bucket for backups, by outcome", {"method", "outcome"});
}

auto& bytes_sent_to(std::string_view section, metric_registry& metrics) {
  if (section == "archive.s3") return metrics.counter("waggle_archive_bucket_sent_bytes_total", "Bytes uploaded to the S3 bucket for the archive");
  if (section == "offload.s3") return metrics.counter("waggle_offload_bucket_sent_bytes_total", "Bytes uploaded to the S3 bucket for offloaded tenants");
  return metrics.counter("waggle_bucket_sent_bytes_total", "Bytes uploaded to the S3 bucket for backups");
}
}  // namespace

struct bucket::purpose {
  std::string_view section, name, component;
};

const bucket::purpose& bucket::purpose_of(const bucket_settings& config) {
  static constexpr purpose all[] = {
      {"backup.s3", "backups", "backups"}, {"offload.s3", "offloaded tenants", "offload"}, {"archive.s3", "the archive", "archive"}};
  return *std::ranges::find(all, config.section, &purpose::section);
}

bucket::bucket(runtime& rt, const bucket_settings& config, const clock& time, metric_registry& metrics)
    : config_(config),
      purpose_(purpose_of(config)),
      rt_(rt),
      time_(time),
      requests_(requests_to(config.section, metrics)),
      sent_(bytes_sent_to(config.section, metrics)) {}

failure bucket::no_answer(std::string why) const {
  failure out(ec::not_ready, "The S3 bucket for " + std::string(purpose_.name) + " is unreachable or returned an error; see the node's log and check " + config_.section);
  out.log_text = std::move(why);
  return out;
}

bucket::part bucket::make_part(std::string bytes) {
  auto sha256 = sha256_hex(bytes), md5 = content_md5(bytes);
  return {std::move(bytes), std::move(sha256), std::move(md5)};
}

result<http_client_request> bucket::compose(const question& what, const s3_credentials& credentials) const {
  const auto endpoint = parse_http_url(config_.endpoint);
  if (!endpoint) return no_answer(config_.section + ".endpoint: " + endpoint.error().message);
  http_client_request out;
  out.url = *endpoint;
  const bool path_style = config_.path_style || is_ip_literal(out.url.host);
  if (!path_style) out.url.host = config_.bucket + "." + out.url.host;
  std::string path = out.url.target.substr(0, out.url.target.find('?'));
  while (path.ends_with('/')) path.pop_back();
  if (path_style) path += "/" + config_.bucket;
  path += "/" + percent_encode(what.key, "/");
  if (what.key.empty() && path_style) path.pop_back();
  const auto date = objects::date_of(time_.unix_ms());
  const auto sha256 = what.content.sha256.empty() ? sha256_hex(what.content.bytes) : what.content.sha256;
  out.headers = what.headers;
  out.headers.push_back({"x-amz-date", date});
  out.headers.push_back({"x-amz-content-sha256", sha256});
  if (!credentials.session_token.empty()) out.headers.push_back({"x-amz-security-token", credentials.session_token});
  if (!what.content.md5.empty()) out.headers.push_back({"Content-MD5", what.content.md5});
  auto signed_ones = out.headers;
  signed_ones.push_back({"host", host_header(out.url)});
  const objects::signing_key key{credentials.access_key_id, credentials.secret_access_key, config_.region};
  out.headers.push_back({"Authorization", objects::authorization({what.method, path, what.query, std::move(signed_ones), sha256}, key, date)});
  out.headers.push_back({"Content-Type", "application/octet-stream"});
  out.headers.push_back({"Accept", "*/*"});
  out.method = what.method;
  const auto query = objects::query_of(what.query);
  out.url.target = query.empty() ? path : path + "?" + query;
  out.body = what.content.bytes;
  out.timeout_ms = what.urgent || (out.body.empty() && what.answer_bytes_max == 0) ? control_timeout_ms : timeout_ms;
  out.answer_bytes_max = plain_answer_bytes_max + what.answer_bytes_max;
  return out;
}

bucket::reply<http_client_reply> bucket::ask(question what) {
  std::string why;
  for (int n = 0; n < tries_max; ++n) {
    if (n > 0) co_await sleep_for(pause_before(n - 1));
    // Read before each request, because temporary keys expire.
    result<s3_credentials> credentials = config_.credentials;
    auto read = [this] { return read_s3_credentials(config_.credentials_file, config_.profile); };
    if (!config_.credentials_file.empty()) credentials = co_await run_blocking(rt_, std::move(read));
    if (!credentials) {  // The file may be in the middle of being rewritten.
      why = config_.section + ".credentials_file: " + credentials.error().message;
      continue;
    }
    auto request = compose(what, *credentials);  // signed for this moment
    if (!request) co_return request.error();
    auto answer = co_await http_.call(std::move(*request));
    requests_.counter({what.method, answer ? std::to_string(answer->status) : "no answer"}).add();
    if (!answer) {
      why = answer.error().log_text;
      continue;
    }
    // Making one object of many parts may fail behind a status of 200.
    const bool failed_late = answer->status == 200 && what.method == "POST" && xml_of(answer->body).child("Error");
    if (answer->status / 100 == 2 && !failed_late) co_return std::move(*answer);
    const auto xml = xml_of(answer->body);
    const std::string code = xml.document_element().child_value("Code");
    if ((answer->status == 404 && code != "NoSuchBucket") || answer->status == 412 || answer->status == 416) co_return std::move(*answer);
    why = "status " + std::to_string(answer->status) + " " + code + ": " + xml.document_element().child_value("Message");
    if (what.cleanup && (answer->status == 403 || answer->status == 501 || (answer->status == 400 && !worth_repeating(400, code)))) {
      if (!warned_of_cleanup_.exchange(true))
        log_event(log_level::warn, "backups", "interrupted uploads cannot be cleaned up",
                  {{"why", why}, {"remedy", "grant s3:ListBucketMultipartUploads and s3:AbortMultipartUpload, or add a lifecycle rule"}});
      co_return std::move(*answer);
    }
    if (!failed_late && !worth_repeating(answer->status, code)) break;
  }
  co_return no_answer(std::string(what.method) + " " + what.key + ": " + why);
}

bucket::reply<void> bucket::put_small(std::string key, std::string content) {
  const auto bytes = content.size();
  question what{"PUT", std::move(key)};
  constexpr std::size_t quick_bytes = 64u << 10;
  what.urgent = bytes <= quick_bytes;
  auto hash = [&content] { return make_part(std::move(content)); };
  result<part> hashed = what.urgent ? hash() : part();
  if (!what.urgent) hashed = co_await run_in(rt_, work_class::bulk, tenant_id(), hash);
  if (!hashed) co_return hashed.error();
  what.content = std::move(*hashed);
  const auto done = co_await ask(std::move(what));
  if (!done) co_return done.error();
  if (done->status / 100 != 2) co_return no_answer("there is no such bucket");
  sent_.add(bytes);
  co_return result<void>();
}

bucket::reply<bool> bucket::create(std::string key, std::string content) {
  question what{"PUT", std::move(key), {}, {{"If-None-Match", "*"}}};
  what.content = make_part(std::move(content));
  what.urgent = true;
  const auto done = co_await ask(std::move(what));
  if (!done) co_return done.error();
  if (done->status == 404) co_return no_answer("there is no such bucket");
  co_return done->status != 412;
}

bucket::reply<void> bucket::put(std::string key, std::uint64_t bytes, source from, const std::atomic<bool>& stop) {
  if (auto cleared = co_await give_up_all(key); !cleared) co_return cleared;
  question begin{"POST", key, {{"uploads", ""}}};
  const auto begun = co_await ask(std::move(begin));
  if (!begun) co_return begun.error();
  const std::string upload = xml_of(begun->body).document_element().child_value("UploadId");
  if (upload.empty()) co_return no_answer("the multipart upload was refused: status " + std::to_string(begun->status));
  auto done = co_await put_parts(key, upload, bytes, from, stop);
  if (done) co_return done;
  // What can't be given up now is when this object is put again, or removed.
  if (!stop) static_cast<void>(co_await give_up(key, upload));
  co_return done;
}

bucket::reply<void> bucket::put_parts(const std::string& key, const std::string& upload, std::uint64_t bytes, const source& from,
                                      const std::atomic<bool>& stop) {
  const auto step = std::max<std::uint64_t>(config_.part_bytes, (bytes + parts_max - 1) / parts_max);
  std::string list = "<CompleteMultipartUpload>";
  int number = 0;
  for (std::uint64_t at = 0; at < bytes || number == 0; at += step) {
    if (stop) co_return failure(ec::shutting_down);
    const auto length = static_cast<std::size_t>(std::min(step, bytes - at));
    auto read = [&from, at, length]() -> result<part> {
      auto content = from(at, length);
      if (!content) return content.error();
      return make_part(std::move(*content));
    };
    auto piece = co_await run_blocking(rt_, std::move(read));
    if (!piece) co_return piece.error();
    const auto name = std::to_string(++number);
    question what{"PUT", key, {{"partNumber", name}, {"uploadId", upload}}};
    what.content = std::move(*piece);
    const auto taken = co_await ask(std::move(what));
    if (!taken) co_return taken.error();
    const auto tag = find_header(taken->headers, "ETag");
    if (taken->status != 200 || tag.empty()) co_return no_answer("a part of the upload was refused: status " + std::to_string(taken->status));
    list.append("<Part><PartNumber>").append(name).append("</PartNumber><ETag>").append(tag).append("</ETag></Part>");
    sent_.add(length);
  }
  question finish{"POST", key, {{"uploadId", upload}}};
  finish.content.bytes = list + "</CompleteMultipartUpload>";
  const auto made = co_await ask(std::move(finish));
  if (!made) co_return made.error();
  // A repeated request finds no upload when the first one was heard: what counts is the object.
  question look{"GET", key, {}, {{"Range", "bytes=0-0"}}};
  const auto there = co_await ask(std::move(look));
  if (!there) co_return there.error();
  const auto range = find_header(there->headers, "Content-Range");
  if (range != "bytes 0-0/" + std::to_string(bytes)) co_return no_answer("the stored object has the wrong length: " + range);
  co_return result<void>();
}

bucket::reply<std::optional<std::string>> bucket::get(std::string key, std::uint64_t offset) {
  return get_range(std::move(key), offset, config_.part_bytes);
}

bucket::reply<std::optional<std::string>> bucket::get_range(std::string key, std::uint64_t offset, std::size_t length) {
  question what{"GET", std::move(key)};
  what.urgent = config_.section != "backup.s3";
  what.headers = {{"Range", "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + length - 1)}};
  what.answer_bytes_max = length;
  auto found = co_await ask(std::move(what));
  if (!found) co_return found.error();
  if (found->status == 404) co_return std::nullopt;
  if (found->status == 416) co_return std::string();
  if (found->status != 206) co_return no_answer("a range request failed: status " + std::to_string(found->status));
  co_return std::move(found->body);
}

bucket::reply<void> bucket::give_up(std::string key, std::string upload) {
  question what{"DELETE", std::move(key), {{"uploadId", std::move(upload)}}};
  what.cleanup = true;
  const auto done = co_await ask(std::move(what));
  if (!done) co_return done.error();
  co_return result<void>();
}

/// Uploads that were begun and neither ended nor given up: their node has stopped.
bucket::reply<void> bucket::give_up_all(std::string key) {
  question what{"GET", "", {{"uploads", ""}, {"prefix", key}}};
  what.cleanup = true;
  const auto all = co_await ask(std::move(what));
  if (!all) co_return all.error();
  if (all->status == 404) co_return no_answer("there is no such bucket");
  const auto listing = xml_of(all->body);
  for (const auto one : listing.document_element().children("Upload")) {
    if (one.child_value("Key") != key) continue;
    std::string upload = one.child_value("UploadId");
    if (auto done = co_await give_up(key, std::move(upload)); !done) co_return done;
  }
  co_return result<void>();
}

bucket::reply<void> bucket::remove(std::string key) {
  if (auto cleared = co_await give_up_all(key); !cleared) co_return cleared;
  question what{"DELETE", key};
  const auto done = co_await ask(std::move(what));
  if (!done) co_return done.error();
  if (find_header(done->headers, "x-amz-delete-marker") == "true")
    log_event(log_level::warn, purpose_.component, config_.section == "backup.s3" ? "the bucket is versioned and keeps a deleted backup" : "the bucket is versioned and keeps a deleted object",
              {{"object", key}, {"remedy", "expire noncurrent versions with a lifecycle rule"}});
  co_return result<void>();
}

}  // namespace waggle
