#include "actors/transfer/migration_source.hpp"

#include "actors/runtime/jobs.hpp"
#include "base/crypto.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {

// The hash is chained page by page, so these two are part of the format.
constexpr std::size_t digest_page_bytes = std::size_t{512} << 10;
constexpr std::size_t digest_page_points = 512;

/// Hashes the page at `begin` into `digest`, and moves `begin` behind it. False if it was empty.
result<bool> digest_page(const collection_store& store, std::string& begin, const std::string& end,
                         std::string& digest) {
  std::string text, last_key;
  std::size_t points = 0, bytes = 0;
  result<void> decoded;
  const auto scanned = store.scan(kv_family::points, begin, end, [&](std::string_view key, std::string_view value) {
    const auto record = decode_point(tenant_keyspace::rest(key), value);
    if (!record) {
      decoded = record.error();
      return false;
    }
    const auto& p = record->data;
    if (p.expires_ms == 0)
      text.append(std::to_string(p.id.str().size())).append(":").append(p.id.str()).append(encode_point(seq_no{}, p));
    last_key = key;
    bytes += logical_bytes(p);
    return ++points < digest_page_points && bytes < digest_page_bytes;
  });
  if (!scanned) return scanned.error();
  if (!decoded) return decoded.error();
  if (!text.empty()) digest = sha256_hex(digest + text);
  begin = last_key + '\0';
  return points > 0;
}

result<void> remove_source_files(const std::filesystem::path& directory) {
  std::error_code failed;
  // The former owner's actors may be removing the same files, and `remove_all` stops at one that is gone.
  do std::filesystem::remove_all(directory, failed);
  while (failed == std::errc::no_such_file_or_directory);
  if (failed) return failure(ec::io_error, directory.string() + " can't be removed: " + failed.message());
  return {};
}

}  // namespace

boost::asio::awaitable<result<std::string>> migration_digest(const node_services& node, const durable_job& job,
                                                             tenant_context owner, const collection_record& of) {
  return run_in(node.rt, work_class::maintenance, job.slot.owner, [&node, &job, owner, &of]() -> result<std::string> {
    const auto line = line_to(node, of);
    if (!line) return line.error();
    const collection_store store(node.kv, nullptr, of, *line);
    std::string digest;
    for (std::uint32_t shard = 0; shard < of.config.shard_count; ++shard) {
      auto [begin, end] = tenant_keyspace(owner).range(of.id, shard_id(shard), 'P');
      while (true) {
        if (job.stopped()) return failure(ec::shutting_down);
        const auto more = digest_page(store, begin, end, digest);
        if (!more) return more.error();
        if (!*more) break;
      }
    }
    return digest.empty() ? "empty" : digest;
  });
}

boost::asio::awaitable<result<void>> delete_migrated_source(const source_removal& removal,
                                                            const collection_move& move) {
  const auto& node = removal.node;
  const auto& owner = removal.owner;
  auto find = [&] { return find_stored(node.kv, owner, move.source); };
  const auto source = co_await run_blocking(node.rt, find);
  if (!source) co_return source.error();
  if (*source) {
    const auto digest = co_await migration_digest(node, removal.job, owner, **source);
    if (!digest) co_return digest.error();
    auto measure = [&] { return measure_stored(node.kv, owner, move.source); };
    const auto now = co_await run_blocking(node.rt, measure);
    if (!now) co_return now.error();
    if (*digest != move.digest || (move.write_mark && *move.write_mark != write_mark_of(*now)))
      co_return failure(ec::conflict, "The collection was written to after it was copied; it is kept");
    const std::optional<std::uint64_t> any_version;
    const auto dropped = co_await removal.remove(**source, any_version);
    if (!dropped && dropped.error().code == ec::precondition_failed)
      co_return failure(ec::conflict, dropped.error().message + "; the collection is kept");
    if (!dropped) co_return dropped.error();
  }
  auto remove = [&] { return remove_source_files(node.data_dir / to_string(move.from) / to_string(move.source)); };
  co_return co_await run_blocking(node.rt, remove);
}

}  // namespace waggle
