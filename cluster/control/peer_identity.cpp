#include "cluster/control/peer_identity.hpp"

#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <charconv>
#include <memory>

#include "base/crypto.hpp"

namespace waggle {
namespace {
template <auto free>
struct freed_by {
  template <class T>
  void operator()(T* object) const {
    free(object);
  }
};
using key_handle = std::unique_ptr<EVP_PKEY, freed_by<EVP_PKEY_free>>;
using certificate_handle = std::unique_ptr<X509, freed_by<X509_free>>;
using memory = std::unique_ptr<BIO, freed_by<BIO_free_all>>;

constexpr std::string_view member_name = "waggle-member-";
constexpr std::string_view end_of_certificate = "-----END CERTIFICATE-----\n";
constexpr int vouchers_max = 8;  ///< a node that was away knows one of them

failure failed(const char* what) {
  failure f(ec::internal_error);
  f.log_text = std::string("OpenSSL can't ") + what;
  return f;
}

memory reading(const std::string& text) { return memory(BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))); }

std::string written(const memory& out) {
  char* bytes = nullptr;
  const auto size = BIO_get_mem_data(out.get(), &bytes);
  return std::string(bytes, static_cast<std::size_t>(size));
}

int no_passphrase(char*, int, int, void*) { return 0; }

key_handle read_key(const std::string& pem) {
  return key_handle(PEM_read_bio_PrivateKey(reading(pem).get(), nullptr, no_passphrase, nullptr));
}

certificate_handle read_certificate(const std::string& pem) {
  return certificate_handle(PEM_read_bio_X509(reading(pem).get(), nullptr, no_passphrase, nullptr));
}

bool add_extension(X509* to, X509* issuer, int what, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, to, nullptr, nullptr, 0);
  X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, what, value);
  const bool added = extension && X509_add_ext(to, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return added;
}

/// Any member may vouch for others, so each certificate is one of an authority.
bool fill(X509* made, X509* issuer, EVP_PKEY* owner, std::uint64_t number) {
  const auto name = name_of_member(number);
  auto* subject = X509_get_subject_name(made);
  const std::string serial = random_bytes(8);
  std::uint64_t drawn = 0;
  for (const unsigned char byte : serial) drawn = drawn << 8 | byte;
  return X509_set_version(made, X509_VERSION_3) == 1 && ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), drawn) == 1 &&
         ASN1_TIME_set_string_X509(X509_getm_notBefore(made), "20200101000000Z") == 1 &&
         ASN1_TIME_set_string_X509(X509_getm_notAfter(made), "99991231235959Z") == 1 &&
         X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC, reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0) == 1 &&
         X509_set_issuer_name(made, issuer == made ? subject : X509_get_subject_name(issuer)) == 1 && X509_set_pubkey(made, owner) == 1 &&
         add_extension(made, issuer, NID_basic_constraints, "critical,CA:TRUE") &&
         add_extension(made, issuer, NID_key_usage, "critical,digitalSignature,keyCertSign") &&
         add_extension(made, issuer, NID_subject_key_identifier, "hash") &&
         add_extension(made, issuer, NID_subject_alt_name, ("DNS:" + name).c_str());
}
}  // namespace

result<std::string> new_peer_key() {
  const key_handle key(EVP_EC_gen("P-256"));
  const memory out(BIO_new(BIO_s_mem()));
  if (!key || !out || PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1)
    return failed("make a key");
  return written(out);
}

result<std::string> public_key_of(const std::string& key) {
  const auto read = read_key(key);
  const memory out(BIO_new(BIO_s_mem()));
  if (!read || !out || PEM_write_bio_PUBKEY(out.get(), read.get()) != 1) return failure(ec::corrupt_data);
  return written(out);
}

result<std::string> vouch(const peer_identity& voucher, std::uint64_t number, const std::string& public_key) {
  const key_handle owner(PEM_read_bio_PUBKEY(reading(public_key).get(), nullptr, no_passphrase, nullptr));
  if (!owner) return failure::validation("public_key", "must be a public key in PEM");
  const auto signer = read_key(voucher.key);
  const auto issuer = read_certificate(voucher.certificates);
  const certificate_handle made(X509_new());
  const memory out(BIO_new(BIO_s_mem()));
  if (!signer || !made || !out || (!voucher.certificates.empty() && !issuer) ||
      !fill(made.get(), issuer ? issuer.get() : made.get(), owner.get(), number) ||
      X509_sign(made.get(), signer.get(), EVP_sha256()) == 0 || PEM_write_bio_X509(out.get(), made.get()) != 1)
    return failed("make a certificate");
  auto chain = written(out);
  std::string_view rest = voucher.certificates;
  for (int i = 0; i < vouchers_max; ++i) {
    const auto end = rest.find(end_of_certificate);
    if (end == rest.npos) break;
    chain.append(rest, 0, end + end_of_certificate.size());
    rest.remove_prefix(end + end_of_certificate.size());
  }
  return chain;
}

std::string name_of_member(std::uint64_t number) { return std::string(member_name).append(std::to_string(number)); }

std::uint64_t member_named(std::string_view name) {
  if (!name.starts_with(member_name)) return 0;
  name.remove_prefix(member_name.size());
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  return error == std::errc{} && end == name.data() + name.size() ? number : 0;
}

std::string first_certificate(const std::string& certificates) {
  const auto end = certificates.find(end_of_certificate);
  return end == certificates.npos ? std::string() : certificates.substr(0, end + end_of_certificate.size());
}

std::string digest_of_certificate(const std::string& certificate) {
  const auto read = read_certificate(certificate);
  const memory out(BIO_new(BIO_s_mem()));
  return read && out && i2d_X509_bio(out.get(), read.get()) == 1 ? sha256_hex(written(out)) : std::string();
}

}  // namespace waggle
