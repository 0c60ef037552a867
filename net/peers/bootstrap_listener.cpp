#include "net/peers/bootstrap_listener.hpp"

#include <boost/asio/post.hpp>

#include "actors/protocol/peer_headers.hpp"
#include "net/http/error_body.hpp"
#include "net/peers/first_contact.hpp"

namespace waggle {

bootstrap_listener::~bootstrap_listener() {
  if (!thread_.joinable()) return;
  server_->stop();
  boost::asio::post(context_, [this] { context_.stop(); });
  thread_.join();
}

result<void> bootstrap_listener::start(const std::string& host, std::uint16_t port) {
  // The proofs authenticate both ends, so any certificate will do. Members do not trust this one.
  const auto card = first_card();
  if (!card) return card.error();
  constexpr std::size_t request_bytes_max = std::size_t{64} << 10;
  http_options options;
  options.host = host;
  options.port = port;
  options.body_bytes_max = request_bytes_max;
  options.tls_context = tls_between_nodes();
  options.tls_context->use_certificate_chain(boost::asio::buffer(card->identity.certificates));
  options.tls_context->use_private_key(boost::asio::buffer(card->identity.key), boost::asio::ssl::context::pem);
  server_ = std::make_unique<http_server>(std::move(options), std::vector{&context_}, *this);
  if (auto listening = server_->start(); !listening) return listening;
  thread_ = std::thread([this] { context_.run(); });
  return {};
}

boost::asio::awaitable<http_response> bootstrap_listener::handle(http_request& request) {
  const failure not_a_member(ec::not_ready, "The node has not joined a cluster, and has another cluster.join_secret");
  auto response = error_response(not_a_member, request.correlation_id, error_style::native);
  if (request.unread) {
    const auto came = co_await request.unread->read(sender::unproven);
    if (!came) co_return error_response(came.error(), request.correlation_id, error_style::native);
  }
  const proven_text asked{.text = request.body,
                          .proof = std::string(request.header(peer_wire::proof_header).value_or(""))};
  if (auto answer = answer_while_waiting(self_, asked, token_)) {
    response.body = std::move(answer->text);
    response.headers.push_back({.name = std::string(peer_wire::proof_header), .value = std::move(answer->proof)});
  }
  co_return response;
}

}  // namespace waggle
