#include "actors/archive/restored_keys.hpp"

#include "base/crypto.hpp"
#include "storage/apply/scratch_tenant.hpp"
#include "storage/backup/backup_record.hpp"

namespace waggle {
namespace {
/// Of the tenant's backups whose records were restored.
result<std::uint64_t> bytes_of_restored_backups(const node_records& records, const tenant_id& tenant) {
  const auto all = records.read(backups_space(tenant));
  if (!all) return all.error();
  std::uint64_t bytes = 0;
  for (const auto& one : *all)
    if (const auto backup = decode_backup(one.value.value_or(""))) bytes += backup->bytes;
  return bytes;
}
}  // namespace

archive_reply<void> send_restored_keys(const archive_context& with, stream_name name, kv_store& scratch,
                                       const std::atomic<bool>& stop) {
  constexpr std::size_t page_bytes = 512U << 10, entries_at_once = 4;
  const auto stream = name.stream;
  const auto attempt = byte_reader(random_bytes(sizeof(std::uint64_t))).fixed<std::uint64_t>() | 1;
  const archive_mark mark{with.registry.timeline(), name.generation, attempt};
  archive_step last{.what = archive_step::kind::finish_restore, .mark = mark};
  auto prepare = [&]() -> result<stream_snapshot> {
    const auto backup_bytes = bytes_of_restored_backups(with.records, stream.owner);
    if (!backup_bytes) return backup_bytes.error();
    auto catalog = take_catalog(scratch, stream.owner, *backup_bytes, with.node.time.unix_ms());
    if (!catalog) return catalog.error();
    last.changes = std::move(*catalog);
    auto rest = stream_snapshot::take(scratch, stream, {}, {}, with.node.time);
    if (rest) rest->select_all();
    return rest;
  };
  auto rest = co_await with.run(std::move(prepare));
  if (!rest) co_return rest.error();
  archive_step first{.what = archive_step::kind::begin_restore, .mark = mark};
  if (const auto begun = co_await with.enter(stream, std::move(first)); !begun) co_return begun;
  // An erasure from here on takes the mark, and the next steps are refused.
  if (with.is_erased(name)) co_return failure(ec::tenant_not_found);
  while (!rest->done()) {
    if (stop) co_return failure(ec::shutting_down);
    auto read = [&rest]() -> result<std::vector<std::string>> {
      std::vector<std::string> pages;
      while (!rest->done() && pages.size() < entries_at_once) {
        auto page = rest->next_chunk(page_bytes);
        if (!page) return page.error();
        if (!page->empty()) pages.push_back(std::move(*page));
      }
      return pages;
    };
    const auto pages = co_await with.run(std::move(read));
    if (!pages) co_return pages.error();
    auto send = [&with, stream, &mark](const std::string& page) {
      return with.enter(stream, {.what = archive_step::kind::put_keys, .mark = mark, .changes = page});
    };
    if (const auto sent = co_await for_each_in_lanes(*pages, std::move(send)); !sent) co_return sent;
  }
  co_return co_await with.enter(stream, std::move(last));
}

}  // namespace waggle
