#include "tools/wagglectl/api.hpp"

#include <ostream>

#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {

std::string error_code_of(const http_response& response) {
  json_parser parser;
  const auto root = parser.parse(response.body);
  return root ? std::string(text_of((*root)["code"])) : std::string();
}

command_failure failure_of(const http_response& response) {
  json_parser parser;
  const auto parsed = parser.parse(response.body);
  const auto root = parsed ? *parsed : json_value();
  command_failure why(exit_code::failed, std::string(text_of(root["message"])));
  why.node_code = text_of(root["code"]);
  why.node_reason = text_of(root["details"]["reason"]);
  if (!why.node_code.empty()) why.message += " (" + why.node_code + ")";
  if (why.message.empty()) why.message = "The node answered with HTTP status " + std::to_string(response.status);
  const auto status = response.status;
  if (status == 401 || status == 403) why.code = exit_code::auth;
  if (status == 404) why.code = exit_code::not_found;
  if (status == 409 || status == 412) why.code = exit_code::conflict;
  if (why.node_code == "TENANT_REQUIRED")
    why.remedy = "use the tenant's key, or name the tenant: `backup` takes --user UUID, and other commands --tenant";
  else if (why.node_code == "TENANT_SUSPENDED")
    why.remedy = "the tenant must be active, here and in HiveHub";
  else if (status == 401)
    why.remedy = "give a valid credential with --token-file or WAGGLE_TOKEN";
  else if (status == 403 && root["required"].present() && root["required"].to_text() == R"(["ADMIN"])")
    why.remedy = "use an admin key, or one with the command's own permission (manage_api_keys, manage_users, view_logs); commands for the node or the cluster need an operator's, not a tenant's";
  else if (status == 403)
    why.remedy = "use a credential that has this permission";
  else if (status == 507)
    why.remedy = "free disk space on the node; reads and deletes still work";
  return why;
}

outcome<json_value> node_api::get(const std::string& target) & {
  http_request request;
  request.target = target;
  request.repeatable = true;
  return call(request);
}

outcome<json_value> node_api::post(const std::string& target, std::string body) & {
  http_request request;
  request.method = "POST";
  request.target = target;
  request.body = std::move(body);
  return call(request);
}

outcome<json_value> node_api::put(const std::string& target, std::string body) & {
  http_request request;
  request.method = "PUT";
  request.target = target;
  request.body = std::move(body);
  return call(request);
}

outcome<json_value> node_api::del(const std::string& target) & {
  http_request request;
  request.method = "DELETE";
  request.target = target;
  return call(request);
}

outcome<json_value> node_api::call(const http_request& request) & {
  // The node drops a trailing slash, so an empty name would lead to the route above the intended one.
  if (const auto path = request.target.substr(0, request.target.find('?')); path.size() > 1 && path.ends_with('/'))
    return command_failure(exit_code::usage, "A name or id is empty");
  auto response = client_.send(request);
  if (!response) return response.error();
  if (response->status < 200 || response->status > 299) return failure_of(*response);
  if (response->missed_archive && warnings_ != nullptr)
    *warnings_ << "warning: this is in effect, but not in the archive yet, so a restore would undo it; see `wagglectl archive status`\n";
  auto root = parser_.parse(response->body);
  if (!root)
    return command_failure(exit_code::failed, "The answer of " + where().text() + " is not JSON",
                           "check that --endpoint is a Waggle node");
  return *root;
}

}  // namespace waggle::ctl
