#include "actors/archive/stream_keys.hpp"

#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t key_object_bytes_max = 4096;

std::string links_prefix() { return std::string(key_links_directory) + "/"; }
}  // namespace

archive_reply<std::shared_ptr<backup_keys>> stream_keys::master_keys() {
  auto load = [this]() -> std::shared_ptr<backup_keys> {
    const auto guard = guard_of(with_.node.data_dir);
    if (!guard) return nullptr;
    auto keys = std::make_shared<backup_keys>(guard->keys->of_backups());
    const std::lock_guard one(lock_);
    keys->follow(links_);
    return keys;
  };
  return with_.run(std::move(load));
}

archive_reply<void> stream_keys::fetch_links() {
  const auto listed = co_await with_.list_all(links_prefix());
  if (!listed) co_return listed.error();
  for (const auto& one : *listed) {
    const auto link = co_await with_.get(one.key, 0, key_object_bytes_max);
    if (!link) co_return link.error();
    const std::lock_guard guard(lock_);
    links_[one.key.substr(links_prefix().size())] = link->value_or("");
  }
  co_return result<void>();
}

archive_reply<std::optional<secret_key>> stream_keys::find(stream_name name) {
  const auto object = co_await with_.get(name.key_object(), 0, key_object_bytes_max);
  if (!object) co_return object.error();
  if (!*object) co_return std::nullopt;
  for (bool has_links = false;; has_links = true) {
    const auto masters = co_await master_keys();
    if (!masters) co_return masters.error();
    const auto key = unwrap_stream_key(**object, masters->get());
    if (key) co_return *key;
    if (key.error().code == ec::backup_corrupt) co_return damaged_object(name.key_object());
    if (has_links) co_return key.error();
    if (const auto fetched = co_await fetch_links(); !fetched) co_return fetched.error();
  }
}

archive_reply<secret_key> stream_keys::create(stream_name name) {
  const auto masters = co_await master_keys();
  if (!masters) co_return masters.error();
  const auto key = secret_key::random();
  auto wrapped = wrap_stream_key(key, masters->get());
  if (!wrapped) co_return wrapped.error();
  auto object = with_.store->prefix() + name.key_object();
  const auto is_first = co_await with_.store->create(std::move(object), std::move(*wrapped));
  if (!is_first) co_return is_first.error();
  if (*is_first) co_return key;
  const auto other = co_await find(name);
  if (!other) co_return other.error();
  if (!*other) co_return damaged_object(name.key_object());
  co_return **other;
}

archive_reply<void> stream_keys::destroy(stream_name name) {
  return with_.store->destroy(with_.store->prefix() + name.key_object());
}

archive_reply<void> stream_keys::wrap(stream_name name) {
  const auto masters = co_await master_keys();
  if (!masters) co_return masters.error();
  if (!*masters) co_return result<void>();
  const auto key = co_await find(name);
  if (!key) co_return key.error();
  if (!*key) co_return result<void>();
  auto wrapped = wrap_stream_key(**key, masters->get());
  if (!wrapped) co_return wrapped.error();
  co_return co_await with_.put(name.key_object(), std::move(*wrapped));
}

archive_reply<void> stream_keys::publish_links() {
  const auto masters = co_await master_keys();
  if (!masters) co_return masters.error();
  if (!*masters) co_return result<void>();
  const auto links = (*masters)->links_from(**masters);
  for (const auto& link : links) {
    auto name = links_prefix() + link.first;
    if (const auto sent = co_await with_.put(std::move(name), link.second); !sent) co_return sent;
  }
  co_return result<void>();
}

}  // namespace waggle
