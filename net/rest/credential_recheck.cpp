// Results and transactions outlive their requests, but must not outlive their keys.
#include <memory>
#include <string>
#include <vector>

#include "net/rest/pipeline.hpp"

namespace waggle::rest {
namespace {

/// A copy of all that authentication and authorization read of a request.
struct saved_head {
  std::string method;
  std::vector<std::string> segments;
  std::vector<http_parameter> parameters;
  std::vector<http_header> headers;
  ip_address peer, client;
  std::shared_ptr<const shown_certificate> certificate;
  bool from_peer = false;
};

boost::asio::awaitable<bool> has_been_revoked(http_handler& handler, const saved_head& head) {
  http_request request;
  request.method = head.method;
  request.segments = head.segments;
  request.parameters = head.parameters;
  for (const auto& header : head.headers) request.headers.push_back({header.name, header.value});
  request.peer = head.peer;
  request.client = head.client;
  request.certificate = head.certificate;
  request.from_peer = head.from_peer;
  const auto valid = co_await handler.recheck_credential(request);
  co_return !valid;
}

}  // namespace

boost::asio::awaitable<result<void>> pipeline::recheck_credential(http_request& request) {
  request.identified_before = true;
  principal_ptr shown;
  const auto who = co_await identify(request, shown);
  const auto* to = table_.match(request.method, request.segments).found;
  if (who) co_return to != nullptr ? admit(**who, *to) : result<void>();
  // An outage of HiveHub revokes nothing.
  const auto status = info(who.error().code).http_status;
  if (status == 401 || status == 403) co_return who.error();
  co_return result<void>();
}

std::function<boost::asio::awaitable<bool>()> pipeline::revocation_check(handler_context& outer) {
  const auto& request = outer.http();
  auto head = std::make_shared<saved_head>(saved_head{std::string(request.method),
                                                      request.segments,
                                                      request.parameters,
                                                      {},
                                                      request.peer,
                                                      request.client,
                                                      request.certificate,
                                                      request.from_peer});
  for (const auto& header : request.headers)
    head->headers.push_back({std::string(header.name), std::string(header.value)});
  return [this, head = std::move(head)] { return has_been_revoked(*this, *head); };
}

}  // namespace waggle::rest
