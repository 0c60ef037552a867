// Incremental backups: which one a new one adds to, and which files make one whole.
#include <algorithm>

#include "actors/backup/backup_files.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/backup/json_pieces.hpp"
#include "storage/backup/native_archive_reader.hpp"

namespace waggle {
namespace {
constexpr std::size_t links_max = 32;  ///< so many add to a full one; a restore reads them all at the same time

const backup_record* find_in(const std::vector<backup_record>& all, std::string_view id) {
  const auto found = std::ranges::find(all, id, &backup_record::id);
  return found == all.end() ? nullptr : &*found;
}

std::size_t links_below(const std::vector<backup_record>& all, const backup_record& top) {
  std::size_t links = 0;
  for (const auto* one = &top; one && !one->base_id.empty() && links <= links_max; one = find_in(all, one->base_id)) ++links;
  return links;
}

/// What a later one can go on from: whoever brought a file in may have it from another node, whose numbers are others.
bool is_base(const backup_record& backup) { return backup.native && backup.status == backup_status::active && backup.lsn > 0; }
/// Likewise all that it adds to.
bool stands(const std::vector<backup_record>& all, const backup_record& backup) {
  const auto* one = &backup;
  for (std::size_t links = 0; one && is_base(*one) && one->lost_points.empty() && links <= links_max; ++links) {
    if (one->base_id.empty()) return true;
    one = find_in(all, one->base_id);
  }
  return false;
}
}  // namespace

backup_reply<backup_files::files> backup_files::whole_chain(backup_record backup, const std::atomic<bool>* stop) {
  files list;
  auto all = co_await catalog_.list(backup.user);
  if (!all) co_return all.error();
  while (true) {
    doubt(backup);
    if (const auto whole = co_await have_whole(backup, stop); !whole) co_return whole.error();
    list.paths.push_back(with_.folder.file(backup));
    list.bytes += backup.bytes;
    if (backup.base_id.empty()) co_return list;
    const auto* base = find_in(*all, backup.base_id);
    if (!base || list.paths.size() > links_max)
      co_return failure(ec::backup_corrupt, "Backup " + backup.id + " is based on backup " + backup.base_id + ", which is missing");
    backup = *base;
  }
}

backup_reply<std::shared_ptr<const native_base>> backup_files::base_of(backup_record& about, const backup_kind& kind) {
  const std::shared_ptr<const native_base> everything;
  if (!kind.incremental) co_return everything;
  const auto all = co_await catalog_.list(about.user);
  if (!all) co_return all.error();
  const bool named = !kind.base_id.empty();
  const auto newest = std::ranges::find_if(*all, [&all](const auto& one) { return stands(*all, one); });
  const auto* base = named ? find_in(*all, kind.base_id) : newest == all->end() ? nullptr : &*newest;
  if (named && !base) co_return failure(ec::backup_not_found);
  if (named && !stands(*all, *base)) co_return failure::validation("base_id", "must be an intact native backup that was created here, not uploaded");
  const bool too_long = base && links_below(*all, *base) >= links_max;
  if (named && too_long) co_return failure(ec::conflict, "The chain already has 32 incremental backups; create a full backup");
  if (!base || too_long) co_return everything;
  auto open = [this, base]() -> result<native::file> { return open_native_file(with_.folder.file(*base), {with_.bounds.payload_bytes_max, false, 0}); };
  auto again = open;
  // A small one is looked through before a thread of low priority has got a core.
  constexpr std::uint64_t small_bytes = 64u << 20;
  const auto where = base->bytes < small_bytes ? work_class::read : work_class::maintenance;
  auto file = co_await run_in(with_.node.rt, where, about.user, std::move(open));
  if (!file) {
    // Another node may have it, or a good copy of it.
    if (const auto whole = co_await have_whole(*base); !whole) co_return whole.error();
    file = co_await run_in(with_.node.rt, where, about.user, std::move(again));
  }
  if (!file) co_return file.error();
  about.base_id = base->id;
  about.from_lsn = base->lsn;
  co_return std::make_shared<const native_base>(native_base{base->checksum, file->sections()});
}

backup_reply<backup_files::files> backup_files::files_of_upload(backup_record& about, const std::atomic<bool>& stop) {
  files list{{with_.folder.part(about.user, about.id)}, 0};
  auto look = [this, &about, &list]() -> result<std::optional<native::file>> {
    const auto in = file_input::open(list.paths.front());
    const auto magic = in ? in->read(0, native::magic.size()) : in.error();
    if (!magic) return magic.error();
    list.bytes = in->bytes();
    about.native = native::is_native(*magic);
    about.compressed = about.native || magic->starts_with("\x1f\x8b");
    if (!about.native) return std::optional<native::file>();
    auto file = open_native_file(list.paths.front(), {with_.bounds.payload_bytes_max, true, with_.bounds.unpacked_bytes_max});
    return file ? std::optional(std::move(*file)) : result<std::optional<native::file>>(file.error());
  };
  const auto file = co_await run_in(with_.node.rt, work_class::maintenance, about.user, std::move(look));
  if (!file) co_return file.error();
  if (!*file || (*file)->base_id().empty()) co_return list;
  const auto all = co_await catalog_.list(about.user);
  if (!all) co_return all.error();
  const auto base = std::ranges::find(*all, (*file)->base_checksum(), &backup_record::checksum);
  if (base == all->end() || !base->native)
    co_return invalid_backup("format", "The backup is based on backup " + (*file)->base_id() + ", which is missing; upload that one first");
  if (links_below(*all, *base) >= links_max) co_return invalid_backup("limit", "The chain of incremental backups is too long; consolidate it, or upload a full backup");
  const auto below = co_await whole_chain(*base, &stop);
  if (!below) co_return below.error();
  about.base_id = base->id;
  about.from_lsn = (*file)->from_lsn();
  list.paths.insert(list.paths.end(), below->paths.begin(), below->paths.end());
  list.bytes += below->bytes;
  co_return list;
}

}  // namespace waggle
