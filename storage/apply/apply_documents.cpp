// The state machine's operation on a document (ADR 0113).
#include <algorithm>

#include "base/time_slice.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/kv/value_sharing.hpp"

namespace waggle {
namespace {

result<std::uint64_t> versions_of_document(const write_overlay& store, const tenant_keyspace& keys,
                                           collection_id collection, shard_id shard, const std::string& id) {
  const lost_vectors_as_zeros discarded(true);
  std::uint64_t versions = 0;
  result<void> decoded;
  const auto add = [&](std::string_view bytes) {
    const auto stored = decode_stored_point(id, bytes);
    if (stored)
      add_version(versions, stored->seq);
    else
      decoded = stored.error();
  };
  const auto whole = store.get(kv_family::points, keys.point(collection, shard, id));
  if (!whole) return whole.error();
  if (*whole) add(**whole);
  const auto scanned =
      store.scan(kv_family::points, keys.point(collection, shard, id + "#0"), keys.point(collection, shard, id + "#:"),
                 [&](std::string_view key, std::string_view bytes) {
                   if (is_chunk_of(id, tenant_keyspace::rest(key))) add(bytes);
                 });
  if (!scanned) return scanned.error();
  if (!decoded) return decoded.error();
  return versions;
}

bool stays_within_document(const document_op& op) {
  const auto is_own = [&op](const std::string& id) { return id == op.id || is_chunk_of(op.id, id); };
  return std::ranges::all_of(op.deleted, is_own) &&
         std::ranges::all_of(op.chunks, [&is_own](const point& p) { return is_own(p.id.str()) && p.named.empty(); });
}

bool fits_dimension(const document_op& op, const collection_config& config) {
  return std::ranges::all_of(op.chunks, [&config](const point& p) {
    if (!p.vector.empty()) return p.vector.size() == config.dimension;
    return is_staged(p.expires_ms) ? config.dimension != 0 : config.may_lack_default_vector();
  });
}

/// Adds what `added` and `removed` come to.
void add_difference(std::uint64_t added, std::uint64_t removed, std::uint64_t& growth, std::uint64_t& shrinkage) {
  const auto common = std::min(added, removed);
  growth += added - common;
  shrinkage += removed - common;
}

result<void> write_document(shard_writer& writer, const document_op& op, write_outcome& out) {
  write_outcome gross;
  for (const auto& id : op.deleted) {
    if (const auto item = writer.erase(id, seq_no{}, gross); !item) return item.error();
    end_slice_if_over();
  }
  for (auto chunk : op.chunks) {
    if (chunk.vector.empty() && is_staged(chunk.expires_ms)) {
      chunk.vector.resize(writer.collection().config.dimension);
      chunk.vector.front() = 1;  // a cosine collection has no vector of zeros
    }
    if (const auto item = writer.upsert(std::move(chunk), gross); !item) return item.error();
    end_slice_if_over();
  }
  add_difference(gross.inserted, gross.deleted, out.inserted, out.deleted);
  add_difference(gross.bytes_added, gross.bytes_freed, out.bytes_added, out.bytes_freed);
  out.updated += gross.updated;
  return {};
}

}  // namespace

result<void> state_machine::runner::operator()(const document_op& op) {
  if (!stays_within_document(op)) return refuse(ec::bad_request, "A chunk does not belong to its document");
  const auto writer = shard();
  if (!writer) return writer.error();
  const auto versions = versions_of_document(tx_.overlay, keys_, collection_->id, shard_, op.id);
  if (!versions) return versions.error();
  item_outcome item;
  if (*versions != op.read_versions) {
    item.code = ec::precondition_failed;
  } else if (!fits_dimension(op, collection_->config)) {
    item.code = ec::dimension_mismatch;
  } else {
    if (auto written = write_document(**writer, op, out_); !written) return written;
    // Background work looks only at tenants that say so.
    if (std::ranges::any_of(op.chunks, is_staged, &point::expires_ms)) tenant_->expires = true;
  }
  for (std::size_t i = 0; i < op.items(); ++i)
    if (auto kept = keep(item, op.id); !kept) return kept;
  return {};
}

}  // namespace waggle
