#include "net/embedding/embeddings.hpp"

#include <algorithm>
#include <random>

#include "actors/runtime/async_event.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"
#include "net/embedding/embedding_wire.hpp"
#include "net/embedding/extract_wire.hpp"
#include "net/embedding/fair_semaphore.hpp"
#include "net/embedding/provider_error.hpp"
#include "net/embedding/rerank_wire.hpp"
#include "net/embedding/embedding_parts.hpp"
#include "net/http/retry_after.hpp"

namespace waggle {
namespace {
constexpr int embedding_attempts_max = 3, pause_seconds_max = 60;

http_client_request embedding_http_request(const embedding_provider& p, std::string body, std::string_view trace) {
  http_client_request request;
  request.url = p.url;
  request.body = std::move(body);
  if (!p.api_key_header.empty())
    request.headers.push_back({p.api_key_header, p.api_key});
  else if (!p.api_key.empty())
    request.headers.push_back({"Authorization", "Bearer " + p.api_key});
  if (!trace.empty()) request.headers.push_back({"traceparent", std::string(trace)});
  return request;
}

/// The jitter keeps requests that were refused together from returning together.
int embedding_backoff_ms(int attempt) {
  thread_local std::minstd_rand random(std::random_device{}());
  const int longest = 50 << attempt;
  return std::uniform_int_distribution(longest / 2, longest)(random);
}
}  // namespace

embeddings::embeddings(std::vector<embedding_provider> providers) {
  for (auto& p : providers) {
    auto name = p.name;
    turns_.emplace(name, std::make_shared<fair_semaphore>(p.concurrency));
    resumes_ms_[name] = 0;
    if (p.extracts())
      extractor_ = std::move(p);
    else
      (p.reranks() ? rerankers_ : providers_).emplace(std::move(name), std::move(p));
  }
}

std::vector<embeddings::listed> embeddings::list(std::size_t default_dimension) const {
  std::vector<listed> all{{"bm25", default_dimension}};
  for (const auto& [name, p] : providers_) all.push_back({name, p.dimension});
  return all;
}

result<void> embeddings::check(const std::string& provider, std::size_t dimension) const {
  auto known = this->dimension(provider, dimension);
  if (!known) return known.error();
  if (*known != dimension)
    return failure(ec::invalid_dimension, "Provider '" + provider + "' makes vectors of dimension " + std::to_string(*known));
  return {};
}

result<std::size_t> embeddings::dimension(const std::string& provider, std::size_t default_dimension) const {
  if (provider == "bm25") return default_dimension;
  if (const auto it = providers_.find(provider); it != providers_.end()) return it->second.dimension;
  std::string details;
  json_writer w(details);
  w.begin_object().member("requested", provider).key("available").begin_array();
  for (const auto& p : list(default_dimension)) w.value(p.name);
  w.end_array().end_object();
  return failure(ec::unsupported_provider, "Embedding provider '" + provider + "' is not available; the node's embedding.providers_file does not list it", std::move(details));
}

std::size_t embeddings::calls_waiting() const {
  std::size_t all = 0;
  for (const auto& [name, turns] : turns_) all += turns->waiting();
  return all;
}

std::string_view embeddings::model(const std::string& provider) const {
  const auto it = providers_.find(provider);
  return it == providers_.end() ? std::string_view() : it->second.model;
}

std::size_t embeddings::chunk_size(const std::string& provider) const {
  const auto it = providers_.find(provider);
  return it == providers_.end() ? 0 : it->second.chunk_size;
}

std::size_t embeddings::max_tokens(const std::string& provider) const {
  const auto it = providers_.find(provider);
  return it == providers_.end() ? 0 : it->second.max_tokens;
}

embedding_roles embeddings::roles(const std::string& provider) const {
  const auto it = providers_.find(provider);
  if (it == providers_.end()) return {};
  const auto& p = it->second;
  return {p.query_prefix, p.document_prefix, !p.query_body.empty() || !p.document_body.empty()};
}

result<void> embeddings::check_model(const std::string& provider, std::string_view model) const {
  const auto it = providers_.find(provider);
  if (it == providers_.end()) return {};  // `check` tells that
  const auto& p = it->second;
  if (p.model == model || std::ranges::count(p.model_aliases, model) != 0) return {};
  std::string details;
  json_writer(details).begin_object().member("provider", provider).member("expected", model).member("actual", p.model).end_object();
  return failure(ec::unsupported_model,
                 "The collection was embedded with model '" + std::string(model) + "', but provider '" + provider + "' now has " +
                     (p.model.empty() ? "no `model`" : "model '" + p.model + "'") + ", and vectors of two models cannot be compared. Restore the provider's model, or run `wagglectl collections reembed`",
                 std::move(details));
}

result<std::string> embeddings::reranker(const std::string& wanted) const {
  if (rerankers_.contains(wanted)) return wanted;
  if (wanted.empty() && rerankers_.size() == 1) return rerankers_.begin()->first;
  std::string details;
  json_writer w(details);
  w.begin_object().member("requested", wanted).key("available").begin_array();
  for (const auto& [name, p] : rerankers_) w.value(name);
  w.end_array().end_object();
  const std::string message = rerankers_.empty() ? "No reranker is configured; an operator adds one to embedding.providers_file"
                              : wanted.empty()   ? "Several rerankers are configured; name one in rerank.provider"
                                                 : "Reranker '" + wanted + "' is not available";
  return failure(ec::unsupported_provider, message, std::move(details));
}

embedder::call_plan embeddings::plan(const std::string& provider, std::span<const std::string> texts) const {
  const auto& p = providers_.at(provider);
  call_plan made{{}, p.concurrency, p.timeout_ms};
  for (; !texts.empty(); texts = texts.subspan(made.batches.back().size())) made.batches.push_back(texts.first(embedding_batch_size(p, texts)));
  return made;
}

boost::asio::awaitable<result<embedder::batch>> embeddings::fetch(const std::string& provider, std::span<const std::string> texts, const caller& who) {
  const auto& p = providers_.at(provider);
  const auto until_ms = system_clock().steady_us() / 1000 + who.deadline_ms;
  embedding_parts parts(p, texts, who.use);
  for (auto rest = who; !parts.is_done(); rest.deadline_ms = static_cast<int>(until_ms - system_clock().steady_us() / 1000)) {
    const auto sent = parts.next_call();
    auto request = embedding_http_request(p, embedding_request(p, sent, who.use), who.traceparent);
    request.answer_bytes_max = embedding_answer_bytes_max(p, sent.size());
    const bool can_divide = embedding_parts::can_divide(sent, who.use);
    auto answer = co_await post(p, request, "", texts, rest, !can_divide);  // no word of the whole texts may be logged
    if (answer)
      parts.accept(std::move(*answer));
    else if (is_provider_rejection(answer.error()) && can_divide)
      parts.divide();
    else if (is_provider_rejection(answer.error()))
      co_return co_await blame(p, answer.error(), rest);
    else
      co_return answer.error();
  }
  batch decode = [parts = std::move(parts)] { return parts.decode(); };
  co_return decode;
}

boost::asio::awaitable<failure> embeddings::blame(const embedding_provider& p, failure rejection, const caller& who) {
  const std::vector<std::string> texts(1, std::string(harmless_text));
  auto request = embedding_http_request(p, embedding_request(p, texts, who.use), who.traceparent);
  request.answer_bytes_max = embedding_answer_bytes_max(p, 1);
  const auto answer = co_await post(p, request, "", texts, who, false);
  if (answer) co_return rejection;
  co_return is_provider_rejection(answer.error()) ? as_permanent(provider_failed(p, "it rejects every text")) : answer.error();
}

boost::asio::awaitable<result<std::vector<float>>> embeddings::score(const std::string& reranker, std::string_view query,
                                                                     std::span<const std::string> texts, const caller& who) {
  const auto& p = rerankers_.at(reranker);
  texts = texts.first(embedding_batch_size(p, texts));
  auto request = embedding_http_request(p, rerank_request_body(p, query, texts), who.traceparent);
  request.answer_bytes_max = rerank_answer_bytes_max(request.body.size(), texts.size());
  const auto answer = co_await post(p, request, query, texts, who);
  if (!answer) co_return answer.error();
  co_return read_rerank_answer(p, *answer, texts.size());
}

boost::asio::awaitable<result<file_extractor::decoding>> embeddings::extract(std::string_view bytes, std::string_view media_type, const caller& who) {
  const auto& p = extractor_.value();
  auto request = embedding_http_request(p, std::string(bytes), who.traceparent);
  request.headers.push_back({"Content-Type", std::string(media_type)});
  request.answer_bytes_max = extract_answer_bytes_max;
  auto answer = co_await post(p, request, "", {}, who);
  // The extractor refuses a file with status 200, so this is a proxy or another service.
  if (!answer && is_provider_rejection(answer.error())) co_return as_permanent(provider_failed(p, "it refused the request"));
  if (!answer) co_return answer.error();
  decoding decode = [&p, body = std::move(*answer)] { return read_extract_answer(p, body); };
  co_return decode;
}

boost::asio::awaitable<result<std::string>> embeddings::post(const embedding_provider& p, const http_client_request& request,
                                                             std::string_view query, std::span<const std::string> texts, const caller& who, bool logs_refusal) {
  const auto now_ms = [] { return system_clock().steady_us() / 1000; };
  const auto until_ms = now_ms() + who.deadline_ms;
  auto& resumes_ms = resumes_ms_.at(p.name);
  for (int attempt = 1;; ++attempt) {
    std::optional<fair_semaphore::ticket> turn(std::in_place, turns_.at(p.name), who.tenant);
    const bool granted = co_await turn->wait(std::chrono::milliseconds(std::max<std::int64_t>(until_ms - now_ms(), 0)));
    const auto left_ms = static_cast<int>(until_ms - now_ms());
    if (!granted || left_ms <= 0) co_return failure(ec::deadline_exceeded);
    if (const auto held_ms = static_cast<int>(std::max<std::int64_t>(resumes_ms - now_ms(), 0)); held_ms > 0) {
      turn.reset();
      const int pause_ms = held_ms + embedding_backoff_ms(1);
      if (pause_ms >= left_ms) {
        auto held = provider_failed(p, "it has asked for a pause");
        held.retry_after_seconds = held_ms / 1000 + 1;
        co_return held;
      }
      co_await sleep_for(std::chrono::milliseconds(pause_ms));
      --attempt;
      continue;
    }
    auto timed = request;
    timed.timeout_ms = std::min(p.timeout_ms, left_ms);
    auto reply = co_await client_.call(std::move(timed));
    turn.reset();
    if (!reply) {
      const auto& why = reply.error();
      if (why.code == ec::deadline_exceeded && left_ms <= p.timeout_ms) co_return failure(ec::deadline_exceeded);
      const int pause_ms = embedding_backoff_ms(attempt);
      const bool connection_failed = why.code == ec::io_error && why.reason != failure_reason::response_too_large;
      if (!connection_failed || attempt == embedding_attempts_max || now_ms() + pause_ms >= until_ms) co_return provider_failed(p, why.message, why.log_text);
      co_await sleep_for(std::chrono::milliseconds(pause_ms));
      continue;
    }
    const int status = reply->status;
    if (status == 200) co_return std::move(reply->body);
    if (status == 400 || status == 413 || status == 422) {
      if (logs_refusal)
        log_event(log_level::warn, "embeddings", "the provider rejected the input",
                  {{"provider", p.name}, {"status", status}, {"texts", texts.size()}, {"why", loggable_reason(reply->body, p.api_key, query, texts)}});
      co_return provider_rejected(p, status, texts);
    }
    const int wait_seconds = parse_retry_after(find_header(reply->headers, "Retry-After"), system_clock().unix_ms() / 1000).value_or(0);
    const int pause_ms = 1000 * wait_seconds + embedding_backoff_ms(attempt);
    const bool transient = is_transient_refusal(status, reply->body);
    // The limit is the account's, so it holds for every caller.
    if (transient && wait_seconds > 0) resumes_ms = now_ms() + 1000 * std::int64_t{std::min(wait_seconds, pause_seconds_max)};
    if (!transient || attempt == embedding_attempts_max || now_ms() + pause_ms >= until_ms) {
      auto failed = provider_failed(p, "it answered status " + std::to_string(status), loggable_reason(reply->body, p.api_key, query, texts));
      if (!transient) failed = as_permanent(std::move(failed));
      // Text Embeddings Inference answers 424 where others answer 500.
      if (status == 500 || status == 424) failed.reason = failure_reason::provider_fault;
      failed.retry_after_seconds = std::max(failed.retry_after_seconds, wait_seconds);
      co_return failed;
    }
    co_await sleep_for(std::chrono::milliseconds(pause_ms));
  }
}

}  // namespace waggle
