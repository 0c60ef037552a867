// The calls of the store. How it leaves the failed state: kv_resume.cpp. What a RocksDB is like: rocks_database.cpp.
#include "storage/kv/kv_store.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/statistics.h>
#include <rocksdb/write_batch.h>

#include <chrono>
#include <map>

#include "storage/kv/kv_store_impl.hpp"
#include "storage/kv/reference_reader.hpp"
#include "storage/kv/store_damage.hpp"
#include "storage/kv/value_sharing.hpp"

#ifdef __SANITIZE_THREAD__
extern "C" void __tsan_ignore_thread_begin(), __tsan_ignore_thread_end();
#endif

namespace waggle {
namespace {

std::string_view view(const rocksdb::Slice& s) { return {s.data(), s.size()}; }

std::string owner_prefix(const tenant_id& owner) { return {owner.bytes.begin(), owner.bytes.end()}; }

/// Hidden from ThreadSanitizer, which sees RocksDB's copies into the write group and the memtable, but not the atomics that order them.
rocksdb::Status write_unobserved(rocksdb::DB& db, rocksdb::WriteBatch& batch) {
#ifdef __SANITIZE_THREAD__
  struct unobserved {
    unobserved() { __tsan_ignore_thread_begin(); }
    ~unobserved() { __tsan_ignore_thread_end(); }
  } scope;
#endif
  return db.Write(rocksdb::WriteOptions(), &batch);
}

rocksdb::Status write_batch(rocks_database& to, rocksdb::WriteBatch& batch) {
  const std::shared_lock beside_others(to.conditional_write);
  return to.gate.write([&] { return write_unobserved(*to.db, batch); });
}

}  // namespace

rocksdb::Status add_write(rocksdb::WriteBatch& out, const rocks_database& in, kv_batch::op op, kv_family family,
                          std::string_view first, std::string_view second) {
  switch (op) {
    case kv_batch::op::put: return out.Put(in.of(family), to_slice(first), to_slice(second));
    case kv_batch::op::erase: return out.Delete(in.of(family), to_slice(first));
    case kv_batch::op::erase_range: return out.DeleteRange(in.of(family), to_slice(first), to_slice(second));
  }
  return {};
}

kv_snapshot::impl::impl(std::shared_ptr<rocks_database> of, std::shared_ptr<tenant_values> of_tenants)
    : base(std::move(of)), values(std::move(of_tenants)), at(base->db->GetSnapshot()) {
  ++base->snapshots;
}
kv_snapshot::impl::~impl() {
  base->db->ReleaseSnapshot(at);
  if (--base->snapshots == 0 && values) values->forget_former();
}
kv_snapshot::kv_snapshot(std::unique_ptr<impl> p) : impl_(std::move(p)) {}
kv_snapshot::~kv_snapshot() = default;

kv_store::kv_store(std::unique_ptr<impl> p) : impl_(std::move(p)) {}

kv_store::~kv_store() {
  impl_->tenants.reset();
  const auto base = impl_->use();
  // An orderly stop keeps also what nobody asked to sync.
  if (base && !failed()) base->sync_wal().PermitUncheckedError();
}

result<std::unique_ptr<kv_store>> kv_store::open(const options& opts) {
  std::error_code made;
  std::filesystem::create_directories(opts.directory, made);
  if (made) return to_failure(made.value(), "create " + opts.directory.string());
  auto state = std::make_unique<impl>();
  state->opts = opts;
  state->parts.cache = rocksdb::NewLRUCache(opts.block_cache_bytes, 4, false, 0.3);
  state->parts.statistics = rocksdb::CreateDBStatistics();
  state->parts.statistics->set_stats_level(rocksdb::kExceptDetailedTimers);
  state->parts.watch = std::make_shared<error_watch>();
  state->parts.watch->on_failure = [damage = state->parts.damage, directory = opts.directory](const failure& why) {
    report_store_damage(*damage, directory, why);
  };
  if (opts.tenants_root.empty()) state->values = tenant_values::of(opts.directory);
  const auto mode = opts.read_only ? rocks_database::mode::read_only : rocks_database::mode::read_write;
  if (auto opened = state->open(mode); !opened)
    return is_file_damage(opened.error()) ? explain_unopened_store(opts.directory, opened.error()) : opened.error();
  state->recall_erased();
  if (!opts.tenants_root.empty()) {
    state->open_tenants();
    if (auto done = state->finish_drops(); !done) return done.error();
  }
  return std::unique_ptr<kv_store>(new kv_store(std::move(state)));
}

// Apart from the write: RocksDB lets no other write pass while one syncs, and an apply must not wait for the next log
// write's disk.
result<void> kv_store::impl::sync(rocks_database& in) const {
  const auto began = std::chrono::steady_clock::now();
  const auto s = in.sync_wal();
  const auto took = std::chrono::steady_clock::now() - began;
  parts.statistics->recordInHistogram(
      rocksdb::WAL_FILE_SYNC_MICROS,
      static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(took).count()));
  return parts.watch->note(s, "sync");
}

result<void> kv_store::write(const kv_batch& batch, kv_sync sync, std::uint64_t life) {
  if (batch.empty()) return sync == kv_sync::yes && impl_->opts.fsync ? sync_wal() : result<void>();
  if (impl_->tenants) return write_parts(batch, sync);
  const auto base = impl_->use();
  if (!base) return store_is_closed();
  if (failed()) return impl_->parts.watch->why();
  // `base` is held, so another life can't begin before this is written.
  if (life != 0 && life != impl_->life) return failure(ec::io_error, "The store was opened anew meanwhile.");
  rocksdb::WriteBatch out(batch.bytes() + 64);
  rocksdb::Status s;
  std::shared_lock<std::shared_mutex> sealing;
  result<void> sealed;
  std::string room;
  batch.for_each([&](kv_batch::op op, kv_family family, std::string_view first, std::string_view second) {
    if (!s.ok() || !sealed) return;
    const auto owner = impl_->values && op == kv_batch::op::put ? tenant_values::owner_of(family, first) : std::nullopt;
    if (owner && !sealing) sealing = std::shared_lock(impl_->values->writing());
    const auto value = owner ? impl_->values->seal(*owner, second, room) : result<std::string_view>(second);
    if (value)
      s = add_write(out, *base, op, family, first, *value);
    else
      sealed = value.error();
  });
  if (!sealed) return sealed;
  if (sealing && failed()) return impl_->parts.watch->why();  // while it waited for a key's end
  if (s.ok()) s = write_batch(*base, out);
  if (sealing) sealing.unlock();
  if (auto written = impl_->parts.watch->note(s, "write"); !written) return written;
  impl_->note_erased(batch, [&](std::string_view) { return base->db->GetLatestSequenceNumber(); });
  if (sync == kv_sync::no || !impl_->opts.fsync) return {};
  return impl_->sync(*base);
}

result<void> kv_store::write_parts(const kv_batch& batch, kv_sync sync) {
  struct part {
    std::shared_ptr<rocks_database> base;
    rocksdb::WriteBatch out;
  };
  std::map<tenant_id, part> own;
  part shared;
  shared.base = impl_->use();
  if (!shared.base) return store_is_closed();
  if (failed()) return impl_->parts.watch->why();
  result<void> bad;
  batch.for_each([&](kv_batch::op op, kv_family family, std::string_view first, std::string_view second) {
    if (!bad) return;
    const auto owner = tenant_route::owner_of(family, first);
    auto& to = owner ? own[*owner] : shared;
    if (!to.base) {
      auto opened = impl_->tenants->use(*owner, tenant_databases::absent::create);
      if (!opened) {
        bad = opened.error();
        return;
      }
      to.base = std::move(*opened);
    }
    if (const auto s = add_write(to.out, *to.base, op, family, first, second); !s.ok()) bad = to_failure(s, "write");
  });
  if (!bad) return bad;
  const bool synced = sync == kv_sync::yes && impl_->opts.fsync;
  for (auto& [owner, to] : own) {
    impl_->tenants->mark_unsynced(owner);
    const auto s = write_batch(*to.base, to.out);
    impl_->tenants->mark_unsynced(owner);
    if (auto done = impl_->tenants->judge(owner, s, "write"); !done) return done;
    if (synced)
      if (auto done = impl_->tenants->sync(owner, *to.base); !done) return done;
  }
  const bool shares = shared.out.Count() != 0;
  if (shares)
    if (auto written = impl_->parts.watch->note(write_batch(*shared.base, shared.out), "write"); !written) return written;
  impl_->note_erased(batch, [&](std::string_view key) {
    const auto owner = tenant_route::owner_of(kv_family::points, key);
    return (owner ? own[*owner] : shared).base->db->GetLatestSequenceNumber();
  });
  if (!shares || !synced) return {};
  return impl_->sync(*shared.base);
}

result<bool> kv_store::impl::replace_if(kv_family family, std::string_view key, std::string_view expected, std::optional<std::string_view> value) const {
  const auto base = use();
  if (!base) return store_is_closed();
  if (parts.watch->failed()) return parts.watch->why();
  const auto owner = values ? tenant_values::owner_of(family, key) : std::nullopt;
  const auto sealing = owner ? std::shared_lock(values->writing()) : std::shared_lock<std::shared_mutex>();
  const std::lock_guard alone(base->conditional_write);
  std::string stored, room;
  auto s = base->db->Get(rocksdb::ReadOptions(), base->of(family), to_slice(key), &stored);
  if (!s.ok() && !s.IsNotFound()) return blame({base, std::nullopt}, s, "get");
  if (!s.ok()) return false;
  value_reader plain(values.get());
  const auto present = plain(family, key, stored);
  if (!present) return present.error();
  if (*present != expected) return false;
  if (owner && value) {
    const auto sealed = values->seal(*owner, *value, room);
    if (!sealed) return sealed.error();
    value = *sealed;
  }
  rocksdb::WriteBatch out;
  s = add_write(out, *base, value ? kv_batch::op::put : kv_batch::op::erase, family, key, value.value_or(""));
  if (s.ok()) s = base->gate.write([&] { return write_unobserved(*base->db, out); });
  if (auto done = parts.watch->note(s, "write"); !done) return done.error();
  return true;
}

void kv_store::note_damage(const failure& why) const { report_store_damage(damage(), impl_->opts.directory, why); }

write_journal& kv_store::journal() { return *impl_->journal; }
damage_registry& kv_store::damage() const { return *impl_->parts.damage; }

result<void> kv_store::sync_wal() {
  const auto base = impl_->use();
  if (!base) return store_is_closed();
  if (failed()) return impl_->parts.watch->why();
  return impl_->sync(*base);
}

result<void> kv_store::flush_memtables() {
  const auto base = impl_->use();
  if (!base) return store_is_closed();
  if (failed()) return impl_->parts.watch->why();
  if (auto done = impl_->parts.watch->note(base->flush(), "flush_memtables"); !done) return done;
  return impl_->tenants ? impl_->tenants->flush_all() : result<void>();
}

result<void> kv_store::purge(std::string_view begin, std::string_view end) {
  // Every family: a log file goes only when nothing in it is needed by any of them.
  if (auto flushed = flush_memtables(); !flushed) return flushed;
  const auto base = impl_->use();
  if (!base) return store_is_closed();
  const auto data = impl_->find(kv_family::points, begin, nullptr);
  if (!data) return data.error();
  for (const auto family : {kv_family::points, kv_family::meta}) {
    if (!data->base) break;
    const auto s = data->base->compact(family, begin, end);
    auto done = data->owner ? impl_->tenants->judge(*data->owner, s, "purge") : impl_->parts.watch->note(s, "purge");
    if (!done) return done;
  }
  if (auto released = value_sharing(*this).release_between(begin, end); !released) return released;
  return impl_->parts.watch->note(base->compact(kv_family::raft_log, "", ""), "purge");
}

std::uint64_t kv_store::position() const {
  const auto base = impl_->use();
  return base ? base->db->GetLatestSequenceNumber() : 0;
}

bool kv_store::is_read_before(std::uint64_t position) const {
  const auto base = impl_->use();
  std::uint64_t oldest = 0;  // also when there is none
  return base && base->db->GetIntProperty(rocksdb::DB::Properties::kOldestSnapshotSequence, &oldest) && oldest != 0 && oldest < position;
}

result<bool> kv_store::get(kv_family family, std::string_view key, std::string& value,
                           const kv_snapshot* snapshot) const {
  value.clear();
  const auto from = impl_->find(family, key, snapshot);
  if (!from) return from.error();
  if (!from->base) return false;
  rocksdb::ReadOptions read;
  if (snapshot) read.snapshot = snapshot->impl_->at;
  reference_reader whole(*from->base, family);
  const auto s = from->base->db->Get(read, from->base->of(family), to_slice(key), &value);
  if (s.ok() && !impl_->values && !is_value_reference(family, key, value)) return true;
  if (s.ok()) {
    value_reader plain(impl_->values.get());
    const auto opened = whole(key, plain(family, key, value));
    if (!opened) return opened.error();
    value = std::string(*opened);
    return true;
  }
  value.clear();
  if (s.IsNotFound()) return false;
  return impl_->blame(*from, s, "get");
}

result<void> kv_store::multi_get(kv_family family, std::span<const std::string> keys,
                                 std::vector<std::optional<std::string>>& out) const {
  const std::size_t n = keys.size();
  out.assign(n, std::nullopt);
  if (n == 0) return {};
  const auto from = impl_->find(family, keys.front(), nullptr);
  if (!from) return from.error();
  const auto& base = from->base;
  if (!base) return {};
  const std::vector<rocksdb::Slice> names(keys.begin(), keys.end());
  std::vector<rocksdb::PinnableSlice> values(n);
  std::vector<rocksdb::Status> found(n);
  reference_reader whole(*base, family);
  base->db->MultiGet(rocksdb::ReadOptions(), base->of(family), n, names.data(), values.data(), found.data());
  value_reader plain(impl_->values.get());
  for (std::size_t i = 0; i < n; ++i) {
    if (found[i].ok()) {
      const auto value = whole(keys[i], plain(family, keys[i], view(values[i])));
      if (!value) return value.error();
      out[i].emplace(*value);
    } else if (!found[i].IsNotFound()) {
      return impl_->blame(*from, found[i], "multi_get");
    }
  }
  return {};
}

namespace {
bool is_large(rocks_database& base, kv_family family, std::string_view begin, std::string_view end) {
  constexpr std::uint64_t large_bytes = 1u << 20;  // in files
  const rocksdb::Range range(to_slice(begin), to_slice(end));
  std::uint64_t bytes = 0;
  return end.empty() || (base.db->GetApproximateSizes(base.of(family), &range, 1, &bytes).ok() && bytes >= large_bytes);
}
}  // namespace

result<void> kv_store::scan(kv_family family, std::string_view begin, std::string_view end, visitor visit,
                            const kv_snapshot* snapshot, bool fill_cache) const {
  const auto from = impl_->find(family, begin, snapshot);
  if (!from) return from.error();
  if (!from->base) return {};
  const auto upper = to_slice(end);
  rocksdb::ReadOptions read;
  if (!end.empty()) read.iterate_upper_bound = &upper;
  if (snapshot) read.snapshot = snapshot->impl_->at;
  const auto first = [&] {
    std::unique_ptr<rocksdb::Iterator> it(from->base->db->NewIterator(read, from->base->of(family)));
    it->Seek(to_slice(begin));
    return it;
  };
  read.fill_cache = fill_cache;
  reference_reader whole(*from->base, family);
  auto it = first();
  // One pass over a large collection would push all other tenants' blocks out of the cache.
  if (fill_cache && family != kv_family::meta && it->Valid() && is_large(*from->base, family, begin, end)) {
    read.fill_cache = false;
    it = first();
  }
  value_reader plain(impl_->values.get());
  for (; it->Valid(); it->Next()) {
    const auto value = whole(view(it->key()), plain(family, view(it->key()), view(it->value())));
    if (!value) return value.error();
    if (!visit(view(it->key()), *value)) break;
  }
  if (it->status().ok()) return {};
  return impl_->blame(*from, it->status(), "scan");
}

result<void> kv_store::walk(kv_family family, std::string_view begin, walker visit) const {
  constexpr int steps_max = 8;  // a step costs much less than a search
  const auto from = impl_->find(family, begin, nullptr);
  if (!from) return from.error();
  if (!from->base) return {};
  const std::unique_ptr<rocksdb::Iterator> it(from->base->db->NewIterator(rocksdb::ReadOptions(), from->base->of(family)));
  it->Seek(to_slice(begin));
  while (it->Valid()) {
    const auto next = visit(view(it->key()), view(it->value()));
    if (!next) break;
    for (int step = 0; step < steps_max && it->Valid() && view(it->key()) < *next; ++step) it->Next();
    if (it->Valid() && view(it->key()) < *next) it->Seek(to_slice(*next));
  }
  if (it->status().ok()) return {};
  return impl_->blame(*from, it->status(), "walk");
}

result<void> kv_store::scan_reverse(kv_family family, std::string_view begin, std::string_view end, visitor visit,
                                    const kv_snapshot* snapshot) const {
  const auto from = impl_->find(family, begin, snapshot);
  if (!from) return from.error();
  if (!from->base) return {};
  const auto lower = to_slice(begin);
  const auto upper = to_slice(end);
  rocksdb::ReadOptions read;
  if (!begin.empty()) read.iterate_lower_bound = &lower;
  if (!end.empty()) read.iterate_upper_bound = &upper;
  if (snapshot) read.snapshot = snapshot->impl_->at;
  reference_reader whole(*from->base, family);
  const std::unique_ptr<rocksdb::Iterator> it(from->base->db->NewIterator(read, from->base->of(family)));
  value_reader plain(impl_->values.get());
  for (it->SeekToLast(); it->Valid(); it->Prev()) {
    const auto value = whole(view(it->key()), plain(family, view(it->key()), view(it->value())));
    if (!value) return value.error();
    if (!visit(view(it->key()), *value)) break;
  }
  if (it->status().ok()) return {};
  return impl_->blame(*from, it->status(), "scan_reverse");
}

std::shared_ptr<kv_snapshot> kv_store::snapshot(const tenant_id& owner) const {
  const auto from = impl_->find(kv_family::points, owner_prefix(owner), nullptr);
  if (!from || !from->base) return nullptr;
  return std::shared_ptr<kv_snapshot>(new kv_snapshot(std::make_unique<kv_snapshot::impl>(from->base, impl_->values)));
}

}  // namespace waggle
