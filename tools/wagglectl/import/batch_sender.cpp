#include "tools/wagglectl/import/batch_sender.hpp"

#include <algorithm>

#include "tools/wagglectl/api.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {

bool worth_another_try(const outcome<http_response>& last) {
  if (!last) return last.error().code == exit_code::unreachable;
  switch (last->status) {
    // A used-up quota does not come back within seconds; every other 429 is about pace.
    case 429: return error_code_of(*last) != "QUOTA_EXCEEDED";
    case 503: return last->body.find(R"("retryable":false)") == std::string::npos;
    case 408:
    case 502:
    case 504: return true;
    default: return false;
  }
}

bool is_refused_by_model(const http_response& response) {
  json_parser parser;
  const auto root = parser.parse(response.body);
  return response.status == 400 && root && root->is_object() && (*root)["details"].is_object() &&
         (*root)["details"]["provider"].is_string() && (*root)["details"]["reason"].is_string();
}

outcome<batch_result> read_answer(const import_batch& batch, const http_response& response) {
  json_parser parser;
  const auto root = parser.parse(response.body);
  if (!root || !root->is_object())
    return command_failure(exit_code::failed, "The node's answer to a batch is not JSON");
  // Every record is either taken or named; anything else (a proxy's own 200, a miscount) must not pass for success.
  const command_failure miscount(exit_code::failed, "The node's answer does not account for every record of a batch");
  const auto results = (*root)["results"];
  if (!results.is_array() || results.size() != batch.positions.size()) return miscount;
  batch_result out;
  std::size_t index = 0;
  for (const auto item : results.as_array()) {
    const json_value result(item);
    if (result["error"].is_string())
      out.rejected.push_back(
          {batch.positions[index], "the node rejected it: " + std::string(result["error"].as_string()), batch.files[index]});
    else if (text_of(result["status"]) != "ok")
      return miscount;
    ++index;
  }
  return out;
}

}  // namespace

int batch_sender::pause_before(std::uint32_t attempt, const outcome<http_response>& last) const {
  std::int64_t pause = std::int64_t{policy_.first_pause_ms} << std::min<std::uint32_t>(attempt, 20);
  if (last && last->retry_after_seconds) pause = std::max(pause, std::int64_t{*last->retry_after_seconds} * 1000);
  return static_cast<int>(std::min<std::int64_t>(pause, policy_.pause_ms_max));
}

outcome<batch_result> batch_sender::send(const std::string& collection, const import_batch& batch) {
  if (batch.positions.empty()) return batch_result{};
  http_request request;
  request.method = "POST";
  // A collection that is deleted meanwhile must not return with default settings.
  request.target = "/collections/" + encode_segment(collection) + "/points?create=false";
  request.body = batch.body;
  request.headers.emplace_back("X-Waggle-Request-Id", batch.request_id);
  request.repeatable = true;
  std::uint32_t retries = 0;
  const auto response = deliver(request, retries);
  if (!response) return response.error();
  const bool is_taken = (response->status >= 200 && response->status <= 299) || response->status == all_items_rejected;
  if (!is_taken && !is_refused_by_model(*response)) return failure_of(*response);
  if (is_taken) refused_in_a_row_ = 0;
  auto answer = is_taken ? read_answer(batch, *response) : send_in_halves(collection, batch, failure_of(*response));
  if (answer) answer->retries += retries;
  return answer;
}

outcome<batch_result> batch_sender::send_in_halves(const std::string& collection, const import_batch& batch, const command_failure& refusal) {
  // So many show that the provider refuses everything.
  constexpr std::uint32_t refused_in_a_row_max = 32;
  const auto count = batch.positions.size();
  if (count == 1 && ++refused_in_a_row_ >= refused_in_a_row_max) return refusal;
  if (count == 1) return batch_result{0, {{batch.positions[0], refusal.message, batch.files[0]}}};
  auto first = send(collection, slice_of(batch, 0, count / 2));
  if (!first) return first;
  auto second = send(collection, slice_of(batch, count / 2, count));
  if (!second) return second;
  first->retries += second->retries;
  std::ranges::move(second->rejected, std::back_inserter(first->rejected));
  return first;
}

outcome<http_response> batch_sender::deliver(const http_request& request, std::uint32_t& retries) {
  for (retries = 0;; ++retries) {
    auto response = client_.send(request);
    const bool again = retries < policy_.retries_max && worth_another_try(response);
    if (!again || !pause_(pause_before(retries, response))) return response;
  }
}

}  // namespace waggle::ctl
