#include "actors/data/segment_transfer.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/data/disk_mode.hpp"
#include "actors/data/live_rows.hpp"
#include "actors/data/update_scan.hpp"
#include "actors/data/view_cell.hpp"
#include "base/codec.hpp"
#include "base/time_slice.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/seal/guard.hpp"
#include "storage/segment/row_equality.hpp"
#include "storage/segment/segment_file.hpp"
#include "storage/segment/segment_verify.hpp"
#include "storage/shard/seal_policy.hpp"
#include "storage/shard/spill.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t transfer_chunk_bytes = 1U << 20;
constexpr std::size_t name_field_bytes = 17;  // a name begins with two seqs, each 16 hex digits and a dash

/// A fetched file has "-f" behind its number, so that no local build can take its name. "" if this is no segment's
/// name.
std::string fetched_name(std::string name) {
  const auto at = name.find_first_not_of("0123456789", 2 * name_field_bytes);
  if (at == name.npos || name.find_first_not_of("0123456789abcdefm-") != name.rfind(".segment") ||
      !name.ends_with(".segment"))
    return {};
  if (name.compare(at, 2, "-f") != 0) name.insert(at, "-f");
  return name;
}

bool has_same_values(const row_fields& a, const row_fields& b) {
  return a.payload == b.payload && have_same_id_and_vectors(a, b);
}

bool view_holds_row(const shard_view& view, const row_fields& wanted) {
  for (const auto& part : view.parts())
    if (const auto at = part.rows->find(wanted.seq, part.count)) return has_same_values(part.rows->row(*at), wanted);
  return false;
}

result<std::string> encode_offer(const shard_replica& shard, const stored_shard& stored, const kv_snapshot* at,
                                 std::int64_t now_ms) {
  std::string files, offer;
  byte_writer list(files), head(offer);
  seq_no end, complete_to = stored.counters.last_seq;
  for (const auto& ref : stored.segments) {
    const auto file = file_reader::open(shard.directory + "/" + ref.file);
    if (!file || is_spill(ref.file)) break;
    list.text(ref.file);
    list.varint(ref.range.first.value);
    list.varint(ref.range.last.value);
    list.varint(file->size());
    end = ref.range.last;
  }
  const auto first_live = [&](seq_no seq, std::string_view) {
    complete_to = seq_no(seq.value - 1);
    return false;
  };
  const seq_range newer{seq_no(end.value + 1), stored.counters.last_seq};
  if (auto scanned = scan_live_rows(shard.kv, shard.keys, shard.key, newer, at, first_live); !scanned)
    return scanned.error();
  head.varint(stored.counters.last_seq.value);
  head.varint(complete_to.value);
  head.fixed(now_ms);
  head.raw(files);
  return offer;
}
}  // namespace

result<collection_record> shard_replica::record(const kv_snapshot* at) const {
  std::string bytes;
  const auto found = kv.get(kv_family::meta, keys.collection_record(key.collection), bytes, at);
  if (!found) return found.error();
  if (!*found) return failure(ec::collection_not_found);
  auto decoded = decode_collection(bytes);
  if (decoded && (decoded->spread || decoded->offloaded())) return failure(ec::collection_not_found);
  return decoded;
}

// An empty reply says that the shard or the file is gone.
result<std::string> serve_segments(const shard_replica& shard, std::string_view request, std::int64_t now_ms) {
  const auto at = shard.kv.snapshot(shard.key.owner);
  if (const auto record = shard.record(at.get()); !record) {
    if (record.error().code != ec::collection_not_found) return record.error();
    shard.registry.forget(shard.key);
    return std::string();
  }
  const auto stored = read_stored_shard(shard.kv, shard.keys, shard.key, at.get());
  if (!stored) return stored.error();
  if (request.empty()) return encode_offer(shard, *stored, at.get(), now_ms);
  byte_reader r(request);
  const std::string name(r.text());
  const auto offset = r.varint();
  if (!r.done()) return failure(ec::bad_request);
  if (std::ranges::count(stored->segments, name, &segment_ref::file) == 0) return std::string();
  const auto file = file_reader::open(shard.directory + "/" + name);
  if (!file || offset >= file->size()) return std::string();
  return file->read(offset, std::min(transfer_chunk_bytes, file->size() - offset));
}

std::vector<shard_key> find_large_shards(const std::filesystem::path& data_dir) {
  const auto children = [](const std::filesystem::path& of) {
    std::vector<std::string> names;
    std::error_code failed;
    for (std::filesystem::directory_iterator it(of, failed), end; !failed && it != end; it.increment(failed))
      names.push_back(it->path().filename().string());
    return names;
  };
  const auto is_large = [&children](const std::filesystem::path& shard) {
    return std::ranges::any_of(children(shard), [&shard](const std::string& file) {
      std::error_code missing;
      const auto bytes = std::filesystem::file_size(shard / file, missing);
      return !fetched_name(file).empty() &&
             is_worth_a_file(std::strtoull(file.c_str() + name_field_bytes, nullptr, 16), missing ? 0 : bytes);
    });
  };
  std::vector<shard_key> found;
  for (const auto& tenant : children(data_dir)) {
    tenant_id owner;
    if (!parse_uuid(tenant, owner.bytes)) continue;
    for (const auto& collection : children(data_dir / tenant)) {
      const collection_id id(std::strtoull(collection.c_str(), nullptr, 16));
      if (to_string(id) != collection) continue;
      for (const auto& shard : children(data_dir / tenant / collection))
        if (is_large(data_dir / tenant / collection / shard))
          found.push_back({owner, id, shard_id(static_cast<std::uint32_t>(std::strtoul(shard.c_str(), nullptr, 10)))});
    }
  }
  return found;
}

result<std::string> segment_fetch::step(const result<std::string>& reply, const std::atomic<bool>& cancel) {
  auto next = reply ? advance(*reply, cancel) : result<std::string>(reply.error());
  if (next) return next;
  incoming_.reset();
  std::error_code ignored;
  for (const auto& file : std::exchange(received_, {})) std::filesystem::remove(path_of(file.first), ignored);
  if (next.error().code == ec::not_found) return failure(ec::not_ready);  // a load deletes what no manifest names
  return next;
}

result<std::string> segment_fetch::advance(std::string_view reply, const std::atomic<bool>& cancel) {
  if (!std::exchange(has_offer_, true)) {
    const auto useful = take_offer(reply);
    if (!useful) return useful.error();
    if (!*useful) return std::string();
  } else if (reply.empty()) {
    // The leader has merged this file. Keeping the older, larger ones lets a follower catch up during an import.
    incoming_.reset();
    if (auto done = received_.empty() ? result<void>() : commit(); !done) return done.error();
    return failure(ec::not_ready);
  } else if (auto taken = take_chunk(reply, cancel); !taken) {
    return taken.error();
  }
  while (next_ < offer_.size() && !offer_[next_].missing) ++next_;
  std::string request;
  if (next_ < offer_.size()) {
    byte_writer w(request);
    w.text(offer_[next_].remote.file);
    w.varint(incoming_ ? incoming_->size() : 0);
  } else if (auto done = commit(); !done) {
    return done.error();
  }
  return request;
}

std::shared_ptr<const view_cell> segment_fetch::cell() const {
  const auto loaded = shard_.registry.find(shard_.key);
  return loaded ? loaded->cell.lock() : nullptr;
}

result<stored_shard> segment_fetch::local_state(const kv_snapshot* at) const {
  const auto record = shard_.record(at);
  const auto loaded = cell();
  if (!record) return failure(ec::not_ready);
  if (record->restoring() || (loaded && loaded->indexing)) return failure(ec::conflict);
  auto stored = read_stored_shard(shard_.kv, shard_.keys, shard_.key, at);
  // A file lacks the rows that the leader had deleted. A store that is behind would miss them.
  if (stored && stored->counters.last_seq < as_of_) return failure(ec::not_ready, "The replica lags");
  return stored;
}

result<bool> segment_fetch::take_offer(std::string_view offer) {
  if (offer.empty()) {
    shard_.registry.forget(shard_.key);
    return false;
  }
  byte_reader r(offer);
  as_of_ = seq_no(r.varint());
  complete_to_ = seq_no(r.varint());
  leader_ms_ = r.fixed<std::int64_t>();
  seq_no end;
  while (r.ok() && r.left() > 0) {
    auto& file = offer_.emplace_back();
    auto& range = file.remote.range;
    file.remote.file = r.text();
    range.first = seq_no(r.varint());
    range.last = seq_no(r.varint());
    file.size = r.varint();
    file.local = {fetched_name(file.remote.file), range};
    if (file.local.file.empty() || range.first <= end || range.last < range.first || range.last > complete_to_)
      r.fail();
    end = range.last;
  }
  if (!r.done() || complete_to_ > as_of_) return corrupt_segment("offer", "is malformed");
  auto stored = local_state(nullptr);
  if (!stored) return stored.error();
  before_ = std::move(stored->segments);
  for (const auto& own : before_) {
    if (std::error_code ignored; is_spill(own.file) || !std::filesystem::exists(path_of(own.file), ignored)) continue;
    if (own.range.first <= end && own.range.last > complete_to_)
      return false;  // the leader has indexed less than this node
    for (auto& file : offer_) {
      if (file.local.file != fetched_name(own.file)) continue;
      file.local = own;
      file.missing = false;
    }
  }
  const auto record = shard_.record();
  if (!record) return failure(ec::not_ready);
  if (auto reserved = reserve(*record, stored->counters); !reserved) return reserved.error();
  return true;
}

result<void> segment_fetch::reserve(const collection_record& record, const shard_counters& own_size) {
  std::uint64_t bytes = 0, held = 0;
  for (const auto& file : offer_) bytes += file.missing ? file.size : 0;
  if (bytes == 0) return {};
  // An encrypted file is held in memory as a whole; of others, only the codes are.
  const bool short_codes = record.config.quantization == "binary" || record.config.quantization == "pq";
  const bool encrypted = guard_of(shard_.directory).has_value();
  const bool on_disk = blocks_ && (record.schema()->on_disk() ||
                                   outgrows_memory(record, own_size.points, own_size.bytes, encrypted, memory_));
  const auto heap = on_disk ? bytes / 12 : encrypted ? bytes + bytes / 3 : bytes / (short_codes ? 16 : 3);
  charge_ = memory_charge(memory_, memory_use::loads);
  if (memory_.has_spare(heap))
    charge_.resize(heap);
  else if (heap > memory_.limit() / 8 || !charge_.try_resize(heap))
    return failure(ec::queue_full, "tenancy.memory_budget_mb has no room for the leader's files");
  if (auto made = make_shard_directory(shard_.kv, shard_.key, shard_.directory); !made) return made;
  std::error_code failed;
  for (const auto& own : before_)
    if (const auto size = std::filesystem::file_size(path_of(own.file), failed); !failed) held += size;
  // The last 5 % of the disk are used only for a transfer that frees more than it takes.
  std::uint64_t offered = 0;
  for (const auto& file : offer_) offered += file.size;
  const auto disk = std::filesystem::space(shard_.directory, failed);
  if (!failed && disk.available < bytes + (offered < held ? 0 : disk.capacity / 20))
    return failure(ec::storage_full, "The disk has no room for the leader's files");
  return {};
}

result<void> segment_fetch::take_chunk(std::string_view chunk, const std::atomic<bool>& cancel) {
  const auto record = shard_.record();  // for every chunk: nothing is written for an erased tenant
  if (!record) return failure(ec::not_ready);
  const auto& wanted = offer_[next_];
  const auto path = path_of(wanted.local.file);
  if (!incoming_) incoming_ = std::make_unique<durable_file>(path);
  const auto expected = incoming_->size() + chunk.size();
  incoming_->append(chunk);
  if (incoming_->size() != expected) return incoming_->flush();  // reports the write that failed
  if (incoming_->size() < wanted.size) return {};
  auto& verified = received_[wanted.local.file];
  if (auto written = incoming_->commit(); !written) return written;
  incoming_.reset();
  // Paging verifies only what it reads.
  if (blocks_ && can_be_paged(path))
    if (auto sound = verify_segment_file(path, shard_.key, [&cancel](std::uint64_t) { return !cancel; }); !sound)
      return sound;
  const auto& c = record->config;
  auto file = open_segment(path, shard_.key, c.measure, c.dimension,
                           encoding_of(c.quantization).value_or(encoding::none), c.vectors.named, blocks_);
  if (!file) return file.error();
  if ((*file)->header().range != wanted.local.range) return corrupt_segment("header", "range differs from the offer");
  const auto live = compare(**file, cancel);
  if (!live) return live.error();
  may_have_updates_ |= (*file)->rows() - *live >= update_scan::updates_min((*file)->rows(), {});
  verified = std::move(*file);
  ++next_;
  return {};
}

/// Every row that is live here must be in the file with the same values. A load marks the file's other rows as deleted.
result<std::size_t> segment_fetch::compare(const segment& file, const std::atomic<bool>& cancel) const {
  const auto at = shard_.kv.snapshot(shard_.key.owner);
  if (const auto stored = local_state(at.get()); !stored) return stored.error();
  const auto loaded = cell();
  const auto view = loaded ? loaded->view() : nullptr;
  const auto seqs = file.seqs();
  std::size_t next = 0, live = 0;
  const auto check = [&](seq_no seq, std::string_view id) -> result<void> {
    if (cancel) return failure(ec::shutting_down);
    end_slice_if_over();
    while (next < seqs.size() && seqs[next] < seq.value) ++next;
    const bool present = next < seqs.size() && seqs[next] == seq.value;
    live += present ? 1 : 0;
    // A loaded shard's rows came from the store, and are much cheaper to read.
    if (present && view && view_holds_row(*view, file.row(next))) return {};
    const auto stored = read_live_row(shard_.kv, shard_.keys, shard_.key, seq, id, at.get());
    if (!stored) return stored.error();
    const auto& p = stored->data;
    const auto own = fields_of(seq, p);
    if (present ? has_same_values(own, file.row(next)) : p.expired(leader_ms_)) return {};
    return corrupt_segment("rows", "differ from this replica's points");
  };
  result<void> outcome;
  const auto visit = [&](seq_no seq, std::string_view id) {
    outcome = check(seq, id);
    return outcome.has_value();
  };
  const auto scanned = scan_live_rows(shard_.kv, shard_.keys, shard_.key, file.header().range, at.get(), visit);
  file.let_go();
  if (view)
    for (const auto& part : view->parts())
      if (const auto* read = part.rows->file()) read->let_go();
  if (!scanned) return scanned.error();
  return outcome ? result<std::size_t>(live) : outcome.error();
}

result<void> segment_fetch::commit() {
  manifest_update update{shard_.key, shard_.directory, {}, std::nullopt, nullptr};
  auto& segments = update.manifest.segments;
  for (std::size_t i = 0; i < next_; ++i) segments.push_back(offer_[i].local);
  const auto end = segments.empty() ? seq_no() : segments.back().range.last;
  const auto replaced_to = next_ == offer_.size() ? complete_to_ : end;
  // The leader builds no file for updated rows (ADR 0143), so a load has to find them instead of their spills.
  for (const auto& own : before_)
    if (own.range.first > end && own.range.last > replaced_to && !(may_have_updates_ && is_spill(own.file)))
      segments.push_back(own);
  if (segments == before_ && received_.empty()) return {};

  const auto locked = shard_.registry.lock_files(shard_.key, std::chrono::seconds(1));
  const auto stored = local_state(nullptr);
  if (!stored) return stored.error();
  if (!locked || stored->segments != before_) return failure(ec::not_ready);
  for (const auto& file : received_)  // a load deletes what no manifest names
    if (std::error_code ignored; !std::filesystem::exists(path_of(file.first), ignored)) return failure(ec::not_ready);
  const auto files = std::make_shared<const open_segments>(std::exchange(received_, {}));
  // Each round also drops the tombstones of one new file, or of the rows between files, that no file needs any more.
  seq_no from(1);
  for (std::size_t i = 0; i <= next_; ++i) {
    const bool is_file = i < next_;
    update.built = is_file && offer_[i].missing ? files->at(segments[i].file) : nullptr;
    seq_no to = replaced_to;
    if (is_file) to = update.built ? segments[i].range.last : seq_no(segments[i].range.first.value - 1);
    update.rewritten.reset();
    if (from <= to) update.rewritten = seq_range{from, to};
    if (is_file) from = seq_no(segments[i].range.last.value + 1);
    if (is_file && !update.rewritten) continue;
    if (const auto recorded = record_manifest(shard_.kv, update); !recorded.status) return recorded.status.error();
  }
  delete_unlisted(shard_.directory, update.manifest);
  shard_.registry.note_change(shard_.key);
  if (const auto loaded = shard_.registry.find(shard_.key)) loaded->notify(files);
  return {};
}

}  // namespace waggle
