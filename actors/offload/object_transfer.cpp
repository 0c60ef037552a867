#include "actors/offload/object_transfer.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/checksum.hpp"
#include "storage/seal/cipher.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t object_part_bytes_min = 2U << 20, object_part_bytes_max = 16U << 20;

/// A key encrypts one object, so the nonce is constant.
position_cipher cipher_of(const object_descriptor& object) {
  return {secret_key(object.key), std::string(position_cipher::nonce_size, '\0')};
}

std::string hash_of_part(std::string_view ciphertext) {
  const auto hash = sha256(ciphertext);
  return {hash.begin(), hash.end()};
}

std::size_t length_of_part(const object_descriptor& object, std::size_t part) {
  return std::min(object.part_bytes, object.bytes - part * object.part_bytes);
}

std::size_t parts_at_once(const object_descriptor& object) {
  constexpr std::uint64_t window_bytes = 2 * object_part_bytes_max;
  return std::min<std::size_t>(window_bytes / object.part_bytes, object.hashes.size());
}

failure unusable_object(const std::string& name, const char* how) {
  failure why(ec::not_ready, std::string("The collection is offloaded, and its object in the bucket is ") + how +
                                 "; the operator can put it back, or restore a backup");
  why.log_text = name;
  return why;
}

offload_reply<std::string> download_part(offload_context& with, tenant_id owner, const object_descriptor& object,
                                         std::size_t part) {
  constexpr int attempts = 3;  // a proxy may have changed it
  const auto name = with.object_name(owner, object.id);
  const auto offset = part * object.part_bytes;
  for (int attempt = 0; attempt < attempts; ++attempt) {
    auto got = co_await (*with.bucket())->get_range(name, offset, length_of_part(object, part));
    if (!got) co_return got.error();
    if (!*got) co_return unusable_object(name, "missing");
    auto& bytes = **got;
    auto decrypt = [&] {
      return hash_of_part(bytes) == object.hashes[part] && cipher_of(object).apply(offset, bytes.data(), bytes.size());
    };
    const auto sound = co_await run_in(with.node.rt, work_class::bulk, owner, decrypt);
    if (!sound) co_return sound.error();
    if (*sound) co_return std::move(bytes);
  }
  co_return unusable_object(name, "damaged");
}
}  // namespace

offload_reply<object_descriptor> upload_object(offload_context& with, tenant_id owner, object_id id,
                                               std::uint64_t index_bytes, std::uint64_t bytes,
                                               object_store::source plaintext) {
  constexpr std::uint64_t parts_wanted = 256;  // their hashes stay in the store
  const auto bucket = with.bucket();
  if (!bucket) co_return bucket.error();
  const auto part_bytes = std::clamp(bytes / parts_wanted + 1, object_part_bytes_min, object_part_bytes_max);
  object_descriptor object{id, std::string(secret_key::random().bytes()), bytes, index_bytes, part_bytes, {}};
  const object_store::source ciphertext = [&plaintext, cipher = cipher_of(object)](std::uint64_t offset,
                                                                                   std::size_t length) {
    auto read = plaintext(offset, length);
    if (read && !cipher.apply(offset, read->data(), read->size())) read = failure::internal("encryption failed");
    return read;
  };
  for (std::size_t part = 0; part * part_bytes < bytes; ++part) {
    if (with.stopping) co_return failure(ec::shutting_down);
    auto hash = [&]() -> result<std::string> {
      const auto read = ciphertext(part * part_bytes, length_of_part(object, part));
      return read ? result<std::string>(hash_of_part(*read)) : read;
    };
    auto hashed = co_await run_in(with.node.rt, work_class::maintenance, owner, hash);
    if (!hashed) co_return hashed.error();
    object.hashes.push_back(std::move(*hashed));
  }
  const auto sent = co_await (*bucket)->put(with.object_name(owner, id), bytes, ciphertext, with.stopping);
  if (!sent) co_return sent.error();
  co_return object;
}

offload_reply<void> download_object(offload_context& with, tenant_id owner, object_descriptor object,
                                    object_sink sink) {
  if (const auto bucket = with.bucket(); !bucket) co_return bucket.error();
  for (std::size_t first = 0; first < object.hashes.size();) {
    if (with.stopping) co_return failure(ec::shutting_down);
    const auto count = std::min(parts_at_once(object), object.hashes.size() - first);
    std::vector<result<std::string>> parts(count, failure(ec::internal_error));
    std::size_t next = 0;
    const auto lane = [&]() -> boost::asio::awaitable<void> {
      const auto own = next++;
      parts[own] = co_await download_part(with, owner, object, first + own);
    };
    co_await run_lanes(count, lane);
    auto write = [&]() -> result<void> {
      for (const auto& part : parts)
        if (auto taken = part ? sink(*part) : part.error(); !taken) return taken;
      return {};
    };
    const auto written = co_await run_in(with.node.rt, work_class::bulk, owner, write);
    if (!written) co_return written;
    first += count;
  }
  co_return result<void>();
}

std::uint64_t download_bytes(const object_descriptor& object) {
  return std::min(object.bytes, parts_at_once(object) * object.part_bytes);
}

}  // namespace waggle
