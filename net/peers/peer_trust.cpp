#include "net/peers/peer_trust.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "net/http/tls.hpp"
#include "net/peers/first_contact.hpp"

namespace waggle {
namespace ssl = boost::asio::ssl;
namespace {
using certificate_list = std::unique_ptr<STACK_OF(X509), decltype([](STACK_OF(X509) * list) { sk_X509_pop_free(list, X509_free); })>;

/// The certificate, and each one that vouches for the one before it, as far as they were shown.
std::vector<shown_certificate> line_of(X509_STORE_CTX* shown) {
  constexpr std::size_t links_max = 16;
  const auto* all = X509_STORE_CTX_get0_untrusted(shown);
  X509* last = X509_STORE_CTX_get0_cert(shown);
  std::vector<shown_certificate> line{certificate_shown(last)};
  for (int i = 0; i < sk_X509_num(all) && line.size() < links_max; ++i) {
    X509* next = sk_X509_value(all, i);
    if (next == last || X509_check_issued(next, last) != X509_V_OK || X509_verify(last, X509_get0_pubkey(next)) != 1) continue;
    line.push_back(certificate_shown(next));
    last = next;
  }
  return line;
}

/// OpenSSL's question for each connection: 1 if whoever shows these certificates is let in.
int verify_member(X509_STORE_CTX* shown, void* trust) {
  const auto& judge = *static_cast<const peer_trust*>(trust);
  X509* own = X509_STORE_CTX_get0_cert(shown);
  ERR_set_mark();
  const auto line = line_of(shown);
  ERR_pop_to_mark();
  if (!judge.meet(line)) {
    judge.turn_away("", line.front().name);
    // The alert is all that a node hears that was down when it was removed.
    X509_STORE_CTX_set_error(shown, judge.is_removed(line.front()) ? X509_V_ERR_CERT_REVOKED : X509_V_ERR_CERT_REJECTED);
    return 0;
  }
  // The rest is whether it is the one that was called.
  const certificate_list trusted(sk_X509_new_null());
  X509_up_ref(own);
  sk_X509_push(trusted.get(), own);
  X509_STORE_CTX_set0_untrusted(shown, nullptr);
  X509_STORE_CTX_set0_trusted_stack(shown, trusted.get());
  X509_STORE_CTX_set_flags(shown, X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  const int verified = X509_verify_cert(shown);
  X509_STORE_CTX_set0_trusted_stack(shown, nullptr);
  return verified == 1 ? 1 : 0;
}
}  // namespace

peer_trust::peer_trust(const peer_card& card, const member_book& book, metric_registry& metrics)
    : identity_(card.identity),
      own_digest_(digest_of_certificate(first_certificate(card.identity.certificates))),
      book_(book),
      strangers_(metrics.counter("waggle_peer_refused_total", "Inter-node connections and requests refused because they came from non-members")) {}

void peer_trust::turn_away(std::string_view who, std::string_view name) const {
  constexpr std::int64_t pause_us = 10'000'000;  // a removed node that was not stopped goes on asking
  strangers_.add();
  const auto now = system_clock().steady_us();
  auto next = log_again_us_.load();
  if (now < next || !log_again_us_.compare_exchange_strong(next, now + pause_us)) return;
  log_event(log_level::warn, "cluster", "refused: no node of this cluster, or no longer", {{"peer", who}, {"certificate", name}});
}

result<std::shared_ptr<ssl::context>> peer_trust::context() const {
  auto made = tls_between_nodes();
  boost::system::error_code chain, key;
  made->use_certificate_chain(boost::asio::buffer(identity_.certificates), chain);
  made->use_private_key(boost::asio::buffer(identity_.key), ssl::context::pem, key);
  if (chain || key || SSL_CTX_check_private_key(made->native_handle()) != 1) {
    failure f(ec::internal_error);
    f.log_text = "peer.json holds no key with its certificate";
    return f;
  }
  SSL_CTX_set_cert_verify_callback(made->native_handle(), verify_member, const_cast<peer_trust*>(this));
  return made;
}

std::uint64_t peer_trust::sender_of(const http_request& request) const {
  const auto shown = request.certificate ? *request.certificate : shown_certificate();
  bool believed = false;
  {
    const std::lock_guard guard(lock_);
    const auto newcomer = newcomers_.find(shown.digest);
    believed = believes(newcomer == newcomers_.end() ? std::vector{shown} : newcomer->second);
  }
  if (believed) return member_named(shown.name);
  turn_away(request.client_address, shown.name);
  return 0;
}

bool peer_trust::is_removed(const shown_certificate& shown) const {
  const auto known = book_.find(member_named(shown.name));
  return known && known->member.removed && known->digest == shown.digest;
}

bool peer_trust::believes(const std::vector<shown_certificate>& line) const {
  for (const auto& one : line) {
    const auto member = member_named(one.name);
    if (member == 0) return false;
    if (one.digest == own_digest_) return true;
    const auto known = book_.find(member);
    if (known && known->member.removed) return false;
    if (known && !known->digest.empty()) return known->digest == one.digest;
  }
  return false;
}

bool peer_trust::meet(const std::vector<shown_certificate>& line) const {
  constexpr std::size_t newcomers_max = 1000;
  const std::lock_guard guard(lock_);
  if (!believes(line)) return false;
  if (line.size() == 1 || believes({line.front()})) return true;
  if (newcomers_.size() >= newcomers_max) newcomers_.clear();
  newcomers_[line.front().digest] = line;
  return true;
}

}  // namespace waggle
