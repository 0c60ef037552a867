#include "storage/kv/opened_link.hpp"

#include <algorithm>
#include <utility>

#include "storage/kv/encrypted_env.hpp"
#include "storage/kv/file_parity.hpp"
#include "storage/kv/tenant_values.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/sealed_file.hpp"

namespace waggle {
namespace {
constexpr const auto& linked_layout = sealed_file::in_pages;
constexpr std::size_t linked_page_bytes = linked_layout.head_bytes;

bool begins_with(const rocksdb::RandomAccessFile& file, std::string_view magic) {
  std::string first(magic.size(), '\0');
  return read_at(file, 0, first) && first == magic;
}

result<std::vector<secret_key>> keys_of_link(rocks_database& in, const file_guard& guard, const link_id& link) {
  const auto owner = tenant_values::owner_of(kv_family::points, link.shard);
  if (owner && in.values) return in.values->file_keys(*owner);
  const auto key = guard.keys->key_of(owner.value_or(tenant_id()));
  if (!key) return key.error();
  return std::vector{*key};
}
}  // namespace

bool opened_link::can_link(const std::filesystem::path& segment_file) {
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  return !guard_of(segment_file) ||
         (rocksdb::Env::Default()->NewRandomAccessFile(segment_file, &file, rocksdb::EnvOptions()).ok() &&
          begins_with(*file, linked_layout.magic));
}

result<std::unique_ptr<opened_link>> opened_link::open(rocks_database& in, const link_id& link) {
  const auto path = in.links.path_of(link);
  const auto guard = guard_of(path);
  std::unique_ptr<opened_link> opened(new opened_link());
  opened->parity_path_ = in.links.parity_of(link);
  const auto open_in = [&](rocksdb::Env* env) {
    opened->env_ = env;
    return env->NewRandomAccessFile(path, &opened->file_, rocksdb::EnvOptions());
  };
  auto s = open_in(guard ? rocksdb::Env::Default() : in.env.get());
  // `encrypt_database` turns a link into such a copy.
  const bool is_copy = s.ok() && guard && begins_with(*opened->file_, encrypted_env_magic);
  if (is_copy) s = open_in(in.env.get());
  if (s.IsPathNotFound()) return std::unique_ptr<opened_link>();
  if (!s.ok()) return to_failure(s, "open");
  if (!guard || is_copy) return opened;

  auto keys = keys_of_link(in, *guard, link);
  if (!keys) return keys.error();
  opened->keys_ = std::move(*keys);
  opened->ciphers_ = opened->ciphers_for(opened->stored_page(0));
  return opened;
}

bool opened_link::read(std::uint64_t offset, std::span<char> to) {
  if (!keys_.empty()) return read_pages(offset, to, nullptr);
  const auto size = read_at(*file_, offset, to);
  return size && *size == to.size();
}

bool opened_link::recover(std::uint64_t offset, std::span<char> to) {
  std::unique_ptr<rocksdb::RandomAccessFile> parity;
  if (!env_->NewRandomAccessFile(parity_path_, &parity, rocksdb::EnvOptions()).ok()) return false;
  return keys_.empty() ? recover_by_parity(*file_, *parity, offset, to) : read_pages(offset, to, parity.get());
}

std::vector<piece_cipher> opened_link::ciphers_for(std::string_view head) const {
  std::vector<piece_cipher> ciphers;
  for (const auto& key : keys_)
    if (const auto cipher = sealed_file::cipher_of(key, head, linked_layout)) ciphers.push_back(*cipher);
  return ciphers;
}

std::string opened_link::stored_page(std::uint64_t offset) const {
  std::string page(linked_page_bytes, '\0');
  const auto size = read_at(*file_, offset, page);
  page.resize(size ? *size : 0);
  return page;
}

std::string opened_link::recovered_page(const rocksdb::RandomAccessFile& parity, std::uint64_t offset) const {
  std::string page(linked_page_bytes, '\0');
  return recover_by_parity(*file_, parity, offset, page) ? page : std::string();
}

// The file's size does not say which page is the last: it may have been cut short.
bool opened_link::decrypt(const std::vector<piece_cipher>& ciphers, std::uint64_t number, std::string_view page) {
  text_page_.reset();
  text_.resize(page.size() - std::min(page.size(), piece_cipher::tag_size));
  for (const auto& cipher : ciphers)
    if (cipher.open(number, false, page, text_.data()) || cipher.open(number, true, page, text_.data())) {
      text_page_ = number;
      return true;
    }
  return false;
}

bool opened_link::read_pages(std::uint64_t offset, std::span<char> to, const rocksdb::RandomAccessFile* parity) {
  const auto load = [&](std::uint64_t number) {
    const auto at = (number + 1) * linked_page_bytes;
    const auto stored = stored_page(at);
    if (decrypt(ciphers_, number, stored)) return true;
    if (parity == nullptr) return false;
    const auto recovered = recovered_page(*parity, at);
    const auto decrypt_any = [&](const std::vector<piece_cipher>& ciphers) {
      return decrypt(ciphers, number, stored) || decrypt(ciphers, number, recovered) ||
             decrypt(ciphers, number, std::string_view(recovered).substr(0, stored.size()));
    };
    // The head has the salt, so its damage spoils every page.
    return decrypt_any(ciphers_) || decrypt_any(ciphers_for(recovered_page(*parity, 0)));
  };
  while (!to.empty()) {
    const auto number = offset / linked_layout.piece_bytes, within = offset % linked_layout.piece_bytes;
    if ((text_page_ != number && !load(number)) || within >= text_.size()) return false;
    const auto copied = text_.copy(to.data(), to.size(), within);
    offset += copied;
    to = to.subspan(copied);
  }
  return true;
}

}  // namespace waggle
