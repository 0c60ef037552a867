#include "tools/wagglectl/documents/document_client.hpp"

#include "base/uuid.hpp"
#include "tools/wagglectl/api.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

command_failure unexpected_answer() {
  return {exit_code::failed, "The node's answer does not account for every document"};
}

}  // namespace

document_client::document_client(batch_sender sender, const std::string& collection)
    : sender_(std::move(sender)), collection_path_("/collections/" + encode_segment(collection)) {}

outcome<http_response> document_client::send(std::string method, const std::string& path, std::string body) {
  http_request request;
  request.method = std::move(method);
  request.target = collection_path_ + path;
  request.body = std::move(body);
  request.repeatable = true;
  if (request.method != "GET") request.headers.emplace_back("X-Waggle-Request-Id", new_uuid_v4());
  std::uint32_t retries = 0;
  auto response = sender_.deliver(request, retries);
  retries_ += retries;
  return response;
}

outcome<json_value> document_client::json_of(const outcome<http_response>& response) {
  if (!response) return response.error();
  if (response->status != 200 && response->status != all_items_rejected) return failure_of(*response);
  const auto root = parser_.parse(response->body);
  if (!root || !root->is_object()) return command_failure(exit_code::failed, "The node's answer is not JSON");
  return *root;
}

outcome<void> document_client::check_support() {
  const auto response = send("POST", "/documents", R"({"documents":[]})");
  if (response && error_code_of(*response) == "COLLECTION_NOT_FOUND") return {};
  const auto answer = json_of(response);
  if (!answer) return answer.error();
  if (!(*answer)["documents"].is_array()) return unexpected_answer();
  return {};
}

outcome<known_documents> document_client::list(const std::string& status) {
  known_documents all;
  std::string cursor;
  do {
    const auto query =
        "/documents?limit=1000&cursor=" + encode_segment(cursor) + (status.empty() ? "" : "&status=" + status);
    const auto page = json_of(send("GET", query));
    if (!page) return page.error();
    if (!(*page)["documents"].is_array()) return unexpected_answer();
    for (const auto element : (*page)["documents"].as_array()) {
      const json_value one(element);
      const auto text = [&one](std::string_view name) { return std::string(text_of(one[name])); };
      all[text("id")] = {text("hash"), text("source"), text("status"), text("error")};
    }
    cursor = text_of((*page)["next_cursor"]);
  } while (!cursor.empty());
  return all;
}

outcome<std::vector<put_answer>> document_client::put(const std::vector<std::string>& items) {
  std::string body = R"({"documents":[)";
  for (const auto& item : items) body.append(&item == items.data() ? "" : ",").append(item);
  const auto answer = json_of(send("POST", "/documents", body + "]}"));
  if (!answer) return answer.error();
  const auto results = (*answer)["documents"];
  if (!results.is_array() || results.size() != items.size()) return unexpected_answer();
  std::vector<put_answer> answers;
  for (const auto element : results.as_array()) {
    const json_value one(element);
    const bool is_rejected = text_of(one["status"]) == "rejected";
    answers.push_back({is_rejected ? "the node rejected it: " + std::string(text_of(one["error"])) : "",
                       one["changed"].is_bool() && one["changed"].as_bool(), number_of(one["chunks_to_embed"])});
  }
  return answers;
}

outcome<void> document_client::remove(const std::string& id) {
  const auto response = send("DELETE", "/documents/" + encode_segment(id));
  if (response && error_code_of(*response) == "VECTOR_NOT_FOUND") return {};
  if (const auto answer = json_of(response); !answer) return answer.error();
  return {};
}

outcome<std::string> document_client::stored_text(const std::string& id) {
  const auto answer = json_of(send("GET", "/documents/" + encode_segment(id)));
  if (!answer && answer.error().code == exit_code::not_found) return std::string();
  if (!answer) return answer.error();
  return std::string(text_of((*answer)["text"]));
}

outcome<std::string> document_client::stored_metadata(const std::string& id) {
  const auto answer = json_of(send("GET", "/documents/" + encode_segment(id) + "?with_text=false"));
  if (!answer && answer.error().code == exit_code::not_found) return std::string();
  if (!answer) return answer.error();
  return (*answer)["metadata"].to_text();
}

outcome<bool> document_client::is_pending(const std::string& id) {
  const auto answer = json_of(send("GET", "/documents/" + encode_segment(id) + "?with_text=false"));
  if (!answer && answer.error().code == exit_code::not_found) return false;
  if (!answer) return answer.error();
  return text_of((*answer)["status"]) == "pending";
}

outcome<backlog_state> document_client::backlog(int wait_ms, std::uint64_t until_chunks) {
  const auto query = "/backlog?wait_ms=" + std::to_string(wait_ms) + "&until_chunks=" + std::to_string(until_chunks);
  const auto answer = json_of(send("GET", query));
  if (!answer) return answer.error();
  return backlog_state{number_of((*answer)["chunks"]), number_of((*answer)["failed"]),
                       number_of((*answer)["chunks_max"]), std::string(text_of((*answer)["stalled"]))};
}

}  // namespace waggle::ctl
