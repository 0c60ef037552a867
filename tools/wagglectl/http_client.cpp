#include "tools/wagglectl/http_client.hpp"

#include <openssl/ssl.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ssl/context.hpp>
#include <ctime>

#include "net/http/client.hpp"

namespace waggle::ctl {
namespace asio = boost::asio;
using boost::system::error_code;

namespace {
std::string tls_remedy(bool own_ca) {
  return own_ca ? "check that --ca-cert is the CA that signed the node's certificate and that the host name matches"
                : "if the node's certificate is signed by its own CA, pass it with --ca-cert; also check that the certificate names this host";
}
}  // namespace

/// Runs the node's asynchronous client, one call at a time.
class http_client::connection {
 public:
  connection(endpoint where, client_options options) : where_(std::move(where)), options_(std::move(options)) {}

  const endpoint& where() const { return where_; }

  outcome<http_response> send(const http_request& request) {
    if (!client_)
      if (auto made = make_client(); !made) return made.error();
    result<http_client_reply> reply = failure(ec::internal_error);
    const auto call = [&]() -> asio::awaitable<void> {
      auto composed = compose(request);
      reply = co_await client_->call(std::move(composed));
    };
    asio::co_spawn(loop_, call(), [](const std::exception_ptr& thrown) {
      if (thrown) std::rethrow_exception(thrown);
    });
    loop_.restart();
    loop_.run();
    if (!reply) return unreachable(reply.error());
    http_response out;
    out.status = reply->status;
    out.body = std::move(reply->body);
    out.mcp_session = find_header(reply->headers, "Mcp-Session-Id");
    out.missed_archive = find_header(reply->headers, "X-Waggle-Archived") == "false";
    out.date_unix_seconds = parse_http_date(find_header(reply->headers, "Date"));
    out.retry_after_seconds =
        parse_retry_after(find_header(reply->headers, "Retry-After"), out.date_unix_seconds.value_or(std::time(nullptr)));
    return out;
  }

 private:
  command_failure unreachable(const failure& error) const {
    auto why = error.log_text;
    if (error.code == ec::deadline_exceeded)
      why = why.substr(0, why.find(':')) + ": no answer within " + std::to_string(options_.timeout_ms) + " ms";
    return {exit_code::unreachable, "Cannot reach " + where_.text() + " (" + why + ")",
            error.reason == failure_reason::tls_failed
                ? tls_remedy(!options_.ca_cert.empty())
                : "check that waggled is running there and that --endpoint is right, with https:// if the node uses TLS"};
  }

  outcome<void> make_client() {
    if (options_.outside_service || !where_.tls) {
      client_.emplace();
      return {};
    }
    asio::ssl::context context(asio::ssl::context::tls_client);
    error_code error;
    SSL_CTX_set_min_proto_version(context.native_handle(), TLS1_2_VERSION);
    context.set_verify_mode(asio::ssl::verify_peer, error);
    if (options_.ca_cert.empty())
      context.set_default_verify_paths(error);
    else
      context.load_verify_file(options_.ca_cert, error);
    if (error)
      return command_failure(exit_code::usage,
                             "Cannot use the CA certificate " + options_.ca_cert + ": " + error.message(),
                             "--ca-cert must name a PEM file");
    client_.emplace(std::make_shared<asio::ssl::context>(std::move(context)));
    return {};
  }

  http_client_request compose(const http_request& in) const {
    http_client_request out;
    out.method = in.method;
    out.url = {where_.tls, where_.host, where_.port, where_.base_path + in.target};
    out.headers = {{"Host", where_.authority()}, {"User-Agent", "wagglectl/" WAGGLE_VERSION}};
    if (in.send_token && !options_.token.empty()) out.headers.push_back({"Authorization", "Bearer " + options_.token});
    if (!options_.tenant.empty()) out.headers.push_back({"x-hivehub-user-id", options_.tenant});
    for (const auto& [name, value] : in.headers) out.headers.push_back({name, value});
    out.body = in.body;
    out.timeout_ms = options_.timeout_ms;
    out.repeatable = in.repeatable;
    out.answer_bytes_max = response_bytes_max;
    return out;
  }

  endpoint where_;
  client_options options_;
  asio::io_context loop_{1};
  std::optional<waggle::http_client> client_;
};

http_client::http_client(endpoint where, client_options options)
    : connection_(std::make_unique<connection>(std::move(where), std::move(options))) {}
http_client::~http_client() = default;
http_client::http_client(http_client&&) noexcept = default;
http_client& http_client::operator=(http_client&&) noexcept = default;
outcome<http_response> http_client::send(const http_request& request) { return connection_->send(request); }
const endpoint& http_client::where() const { return connection_->where(); }

}  // namespace waggle::ctl
