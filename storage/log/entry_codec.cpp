#include "storage/log/entry_codec.hpp"

#include <lz4.h>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/limits.hpp"
#include "storage/log/deletion_codec.hpp"
#include "storage/log/document_codec.hpp"
#include "storage/log/entry_prefix.hpp"
#include "storage/log/entry_version.hpp"
#include "storage/log/list_codec.hpp"
#include "storage/log/lz4_block.hpp"
#include "storage/log/offload_codec.hpp"
#include "storage/log/operation.hpp"
#include "storage/log/point_codec.hpp"
#include "storage/log/precondition_codec.hpp"
#include "storage/log/read_counts_codec.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t flag_lz4 = 1;
constexpr std::size_t compress_bytes_min = 2048;  // LZ4 clears 16 KiB for each entry: most of an upsert's cost here
constexpr std::size_t head_bytes = 10, sample_bytes = 16 << 10;

template <class Tag>
void put(byte_writer& w, const bytes16<Tag>& id) {
  w.raw({reinterpret_cast<const char*>(id.bytes.data()), id.bytes.size()});
}
template <class Id>
Id get_bytes16(byte_reader& r) {
  Id id;
  const auto bytes = r.raw(id.bytes.size());
  if (bytes.size() == id.bytes.size()) std::memcpy(id.bytes.data(), bytes.data(), bytes.size());
  return id;
}

template <class T, class Put>
void put_optional(byte_writer& w, const std::optional<T>& v, Put put_value) {
  w.fixed(static_cast<std::uint8_t>(v.has_value()));
  if (v) put_value(*v);
}
template <class T, class Get>
std::optional<T> get_optional(byte_reader& r, Get get_value) {
  if (r.fixed<std::uint8_t>() == 0) return std::nullopt;
  return get_value();
}

// The operation's number on disk is its place in the variant; new ones go at the end.
struct op_writer {
  byte_writer& w;
  std::string& out;
  void operator()(const create_collection_op& op) { encode_config(out, op.config); }
  void operator()(const update_collection_op& op) {
    put_optional(w, op.description, [&](const std::string& v) { w.text(v); });
    put_optional(w, op.ef_search, [&](std::uint32_t v) { w.varint(v); });
    put_optional(w, op.replication_factor, [&](std::uint32_t v) { w.varint(v); });
  }
  void operator()(const delete_collection_op& op) { put_delete_collection(w, op); }
  void operator()(const deleted_collection_op& op) { put_deleted_collection_op(w, op); }
  void operator()(const rename_collection_op& op) { w.text(op.new_name); }
  void operator()(const fork_collection_op& op) { w.text(op.new_name); }
  void operator()(const upsert_points_op& op) {
    constexpr std::size_t around_point = 32;  // lengths and flags, about
    auto bytes = out.size();
    for (const auto& p : op.points) bytes += p.id.str().size() + p.vector.size() * sizeof(float) + p.payload.size() + around_point;
    out.reserve(bytes);
    put(w, op.points);
  }
  void operator()(const replace_text_op& op) {
    w.text(op.parent);
    put(w, op.points);
  }
  void operator()(const delete_points_op& op) {
    put(w, op.ids);
    put(w, op.only_versions);
  }
  void operator()(const update_point_op& op) {
    w.text(op.id);
    put_optional(w, op.vector, [&](const std::vector<float>& v) { w.floats(v); });
    put_optional(w, op.payload, [&](const std::string& v) { w.text(v); });
    put_optional(w, op.if_version, [&](std::uint64_t v) { w.varint(v); });
    vector_codec::write_named(w, op.named);
    put(w, op.erased);
    put_optional(w, op.replacement, [&](const point& p) { put(w, p); });
  }
  void operator()(const change_vectors_op& op) {
    w.varint(op.declared.size());
    for (const auto& space : op.declared) vector_codec::write_space(w, space);
    put(w, op.dropped);
    w.fixed(static_cast<std::uint8_t>(op.default_optional));
  }
  void operator()(const patch_payloads_op& op) {
    put(w, op.ids);
    put(w, op.only_versions);
    w.text(op.patch);
  }
  void operator()(const copy_points_op& op) {
    w.varint(op.source.value);
    w.varint(op.source_shard.value);
    put(w, op.ids);
    w.fixed(static_cast<std::uint8_t>(op.remove));
  }
  void operator()(const create_snapshot_op& op) { w.text(op.snapshot); }
  void operator()(const restore_snapshot_op& op) { w.text(op.snapshot); }
  void operator()(const snapshot_indexes_op& op) {
    w.text(op.snapshot);
    w.text(op.schemas);
  }
  void operator()(const snapshot_task_op& op) { put_snapshot_task(w, op); }
  void operator()(const filter_write_op& op) { put_filter_write(w, op); }
  void operator()(const delete_snapshot_op& op) { w.text(op.snapshot); }
  void operator()(const trim_changes_op& op) {
    for (const auto seq : {op.first, op.last}) w.varint(seq);
  }
  void operator()(const put_record_op& op) {
    w.text(op.space);
    w.text(op.key);
    w.text(op.value);
    put_optional(w, op.if_version, [&](std::uint64_t v) { w.varint(v); });
  }
  void operator()(const erase_record_op& op) {
    w.text(op.space);
    w.text(op.key);
  }
  void operator()(const count_reads_op& op) {
    w.varint(op.lines.size());
    for (const auto& line : op.lines) {
      put(w, line.tenant);
      put_read_counts(w, line);
    }
  }
  void operator()(const begin_report_op& op) {
    w.text(op.mark);
    w.text(op.held);
  }
  void operator()(const end_report_op& op) { w.varint(op.position); }
  void operator()(const erase_tenant_op&) {}
  void operator()(const adopt_collection_uuid_op& op) {
    w.raw({reinterpret_cast<const char*>(op.uuid.data()), op.uuid.size()});
  }
  void operator()(const set_notes_op& op) {
    w.text(op.notes);
    w.text(op.before);
  }
  void operator()(const change_aliases_op& op) {
    w.varint(op.changes.size());
    for (const auto& c : op.changes) {
      w.text(c.alias);
      w.text(c.collection);
    }
  }
  void operator()(const set_ttl_op& op) { w.varint(op.seconds); }
  void operator()(const set_expiry_op& op) {
    w.text(op.id);
    w.varint(op.expires_ms);
  }
  void operator()(const set_index_op& op) {
    for (const auto v : {op.hnsw.m, op.hnsw.ef_construction, op.hnsw.ef_search}) w.varint(v);
  }
  void operator()(const delete_unchanged_op& op) { w.varint(op.last_seqs); }
  void operator()(const hold_backups_op& op) { w.varint(op.bytes); }
  void operator()(const build_aside_op& op) { encode_config(out, op.config); }
  void operator()(const take_place_op& op) {
    w.text(op.name);
    w.fixed(static_cast<std::uint8_t>(op.replace));
  }
  void operator()(const set_encoding_op& op) { w.text(op.quantization); }
  void operator()(const carry_graph_op& op) {
    w.varint(op.first_row);
    w.text(op.piece);
  }
  void operator()(const commit_graph_op& op) {
    w.fixed(op.read_stamp);
    w.fixed(op.stamp);
    w.text(op.response);
  }
  void operator()(const precondition_op& op) { put_precondition(w, op); }
  void operator()(const import_snapshot_op& op) {
    w.text(op.snapshot);
    w.text(op.record);
    put(w, op.ids);
    put(w, op.values);
  }
  void operator()(const document_op& op) { put_document(w, op); }
  void operator()(const replace_collection_op& op) { w.text(op.name); }
  void operator()(const drop_replaced_op& op) {
    w.text(op.parent);
    put(w, op.kept);
  }
  void operator()(const offload_op& op) { put_offload(w, op); }
  void operator()(const spread_op& op) { w.text(op.step); }
  void operator()(const shard_terms_op& op) { w.text(op.terms); }
};

update_collection_op get_update_collection(byte_reader& r) {
  update_collection_op op;
  op.description = get_optional<std::string>(r, [&] { return std::string(r.text()); });
  op.ef_search = get_optional<std::uint32_t>(r, [&] { return static_cast<std::uint32_t>(r.varint()); });
  op.replication_factor = get_optional<std::uint32_t>(r, [&] { return static_cast<std::uint32_t>(r.varint()); });
  return op;
}
update_point_op get_update_point(byte_reader& r, std::uint8_t version) {
  update_point_op op;
  op.id = r.text();
  op.vector = get_optional<std::vector<float>>(r, [&] {
    std::vector<float> v;
    r.floats(v);
    return v;
  });
  op.payload = get_optional<std::string>(r, [&] { return std::string(r.text()); });
  op.if_version = get_optional<std::uint64_t>(r, [&] { return r.varint(); });
  if (version < entry_version_with_vectors) return op;
  op.named = vector_codec::read_named(r);
  op.erased = get_strings(r);
  op.replacement = get_optional<point>(r, [&] { return get_point(r); });
  return op;
}

change_vectors_op get_change_vectors(byte_reader& r) {
  change_vectors_op op;
  for (auto n = get_count(r); n > 0 && r.ok(); --n) op.declared.push_back(vector_codec::read_space(r));
  op.dropped = get_strings(r);
  op.default_optional = r.fixed<std::uint8_t>() != 0;
  return op;
}

put_record_op get_put_record(byte_reader& r) {
  put_record_op op;
  op.space = r.text();
  op.key = r.text();
  op.value = r.text();
  op.if_version = get_optional<std::uint64_t>(r, [&] { return r.varint(); });
  return op;
}
count_reads_op get_count_reads(byte_reader& r, std::uint8_t version) {
  count_reads_op op;
  const auto n = get_count(r);
  for (std::size_t i = 0; i < n && r.ok(); ++i) {
    count_reads_op::line line;
    line.tenant = get_bytes16<tenant_id>(r);
    get_read_counts(r, line, version);
    op.lines.push_back(line);
  }
  return op;
}

begin_report_op get_begin_report(byte_reader& r, std::uint8_t version) {
  begin_report_op op;
  if (version < 4) return op;
  op.mark = r.text();
  op.held = r.text();
  return op;
}
adopt_collection_uuid_op get_adopt_collection_uuid(byte_reader& r) {
  adopt_collection_uuid_op op;
  const auto bytes = r.raw(op.uuid.size());
  if (bytes.size() == op.uuid.size()) std::memcpy(op.uuid.data(), bytes.data(), bytes.size());
  return op;
}

change_aliases_op get_change_aliases(byte_reader& r) {
  change_aliases_op op;
  const auto n = get_count(r);
  for (std::size_t i = 0; i < n && r.ok(); ++i) {
    auto& c = op.changes.emplace_back();
    c.alias = r.text();
    c.collection = r.text();
  }
  return op;
}

set_index_op get_set_index(byte_reader& r) {
  set_index_op op;
  for (auto* v : {&op.hnsw.m, &op.hnsw.ef_construction, &op.hnsw.ef_search}) *v = static_cast<std::uint32_t>(r.varint());
  return op;
}

operation get_operation(byte_reader& r, std::uint8_t version) {
  switch (r.fixed<std::uint8_t>()) {
    case 0: return create_collection_op{decode_config(r)};
    case 1: return get_update_collection(r);
    case 2: return get_delete_collection(r);
    case 3: return rename_collection_op{std::string(r.text())};
    case 4: return upsert_points_op{get_points(r)};
    case 5: {
      std::string parent(r.text());
      return replace_text_op{std::move(parent), get_points(r)};
    }
    case 6: {
      auto ids = get_strings(r);
      return delete_points_op{std::move(ids), get_seqs(r)};
    }
    case 7: return get_update_point(r, version);
    case 8: {
      auto ids = get_strings(r);
      auto versions = get_seqs(r);
      return patch_payloads_op{std::move(ids), std::move(versions), std::string(r.text())};
    }
    case 9: {
      copy_points_op op;
      op.source = collection_id(r.varint());
      op.source_shard = shard_id(static_cast<std::uint32_t>(r.varint()));
      op.ids = get_strings(r);
      op.remove = r.fixed<std::uint8_t>() != 0;
      return op;
    }
    case 10: return create_snapshot_op{std::string(r.text())};
    case 11: return restore_snapshot_op{std::string(r.text())};
    case 12: return get_put_record(r);
    case 13: return erase_record_op{std::string(r.text()), std::string(r.text())};
    case 14: return get_count_reads(r, version);
    case 15: return get_begin_report(r, version);
    case 16: return end_report_op{r.varint()};
    case 17: return erase_tenant_op{};
    case 18: return get_adopt_collection_uuid(r);
    case 19: {
      std::string notes(r.text());
      return set_notes_op{std::move(notes), std::string(r.text())};
    }
    case 20: return get_change_aliases(r);
    case 21: return set_ttl_op{r.varint()};
    case 22: {
      std::string id(r.text());
      return set_expiry_op{std::move(id), r.varint()};
    }
    case 23: return get_set_index(r);
    case 24: return delete_unchanged_op{r.varint()};
    case 25: return hold_backups_op{r.varint()};
    case 26: return build_aside_op{decode_config(r)};
    case 27: {
      std::string name(r.text());
      return take_place_op{std::move(name), r.fixed<std::uint8_t>() != 0};
    }
    case 28: return set_encoding_op{std::string(r.text())};
    case 29: return carry_graph_op{r.varint(), std::string(r.text())};
    case 30: return spread_op{std::string(r.text())};
    case 31: return shard_terms_op{std::string(r.text())};
    case 32: return snapshot_indexes_op{std::string(r.text()), std::string(r.text())};
    case 33: return get_snapshot_task(r);
    case 34: return delete_snapshot_op{std::string(r.text())};
    case 35: return trim_changes_op{r.varint(), r.varint()};
    case 36: return get_filter_write(r);
    case 37: return get_change_vectors(r);
    case 38:
      if (version < entry_version_with_graph) r.fail();
      return commit_graph_op{r.fixed<std::uint64_t>(), r.fixed<std::uint64_t>(), std::string(r.text())};
    case 39: return get_precondition(r);
    case 40: return import_snapshot_op{std::string(r.text()), std::string(r.text()), get_strings(r), get_strings(r)};
    case 41: return get_document(r);
    case 42: return replace_collection_op{std::string(r.text())};
    case 43: return drop_replaced_op{std::string(r.text()), get_strings(r)};
    case 44: return get_offload(r);
    case 45: return get_deleted_collection_op(r);
    case 46: return fork_collection_op{std::string(r.text())};
    default: r.fail(); return delete_collection_op{};
  }
}

failure corrupt(const char* what) {
  failure f(ec::corrupt_data);
  f.log_text = std::string("log entry: ") + what;
  return f;
}

void put_ops(byte_writer& w, std::string& out, const std::vector<operation>& ops) {
  w.varint(ops.size());
  for (const auto& op : ops) {
    w.fixed(static_cast<std::uint8_t>(op.index()));
    std::visit(op_writer{w, out}, op);
  }
}
std::vector<operation> get_ops(byte_reader& r, std::uint8_t version) {
  std::vector<operation> ops;
  const auto n = get_count(r);
  for (std::size_t i = 0; i < n && r.ok(); ++i) ops.push_back(get_operation(r, version));
  return ops;
}

/// Compression has to pay for the reader's work.
bool pays(std::size_t packed, std::size_t plain) { return packed < plain - plain / 16; }
/// Of a large body a sample tells, and its worker is free sooner: floats hardly ever shrink.
bool may_pay(std::string_view body) {
  if (body.size() < 4 * sample_bytes) return body.size() >= compress_bytes_min;
  return pays(pack_lz4(body.substr(body.size() / 2, sample_bytes)).size(), sample_bytes);
}

struct entry_body {
  std::uint8_t version = 0;
  std::string bytes;
};
result<entry_body> body_of(std::string_view bytes) {
  byte_reader head(bytes);
  const auto version = head.fixed<std::uint8_t>();
  if (version < entry_version_oldest || version > entry_version) return corrupt("unknown version");
  const auto flags = head.fixed<std::uint8_t>();
  const auto size = head.fixed<std::uint32_t>();
  const auto crc = head.fixed<std::uint32_t>();
  if (!head.ok() || flags > flag_lz4 || size > limits::log_entry_bytes_max) return corrupt("bad header");
  const auto stored = head.raw(head.left());
  std::string body;
  if (flags & flag_lz4) {
    // LZ4 expands at most about 255-fold: a header that claims more lies.
    if (size / 255 > stored.size()) return corrupt("impossible size");
    body.resize(size);
    const int n = LZ4_decompress_safe(stored.data(), body.data(), static_cast<int>(stored.size()), static_cast<int>(body.size()));
    if (n < 0 || static_cast<std::uint32_t>(n) != size) return corrupt("bad LZ4 block");
  } else {
    body = stored;
  }
  if (body.size() != size || crc32c(body) != crc) return corrupt("bad checksum");
  return entry_body{version, std::move(body)};
}
}  // namespace

std::string encode_entry(const log_entry& entry) {
  std::string out(head_bytes, '\0');
  byte_writer w(out);
  const auto frame_version = encode_entry_prefix(w, entry);
  put(w, entry.owner);
  w.varint(entry.collection.value);
  put(w, entry.request);
  w.fixed(entry.fingerprint);
  w.fixed(entry.time_ms);
  encode_limits(w, entry.limits);
  encode_graph_limits(w, entry.limits.graph);
  w.varint(entry.parts.size());
  for (const auto& part : entry.parts) {
    w.varint(part.shard.value);
    put_ops(w, out, part.ops);
  }

  const auto body = std::string_view(out).substr(head_bytes);
  const auto size = static_cast<std::uint32_t>(body.size()), crc = crc32c(body);
  // One that is too large stays so, and the log refuses it: packed it would get in, and nobody could read on from there.
  const auto packed = body.size() <= limits::log_entry_bytes_max && may_pay(body) ? pack_lz4(body) : std::string();
  const auto block = std::string_view(packed).substr(std::min(packed.size(), sizeof size));  // the head has the size
  const bool packs = !block.empty() && pays(block.size(), size);
  std::string head;
  byte_writer h(head);
  h.fixed(frame_version);
  h.fixed(packs ? flag_lz4 : std::uint8_t{0});
  h.fixed(size);
  h.fixed(crc);
  if (packs) return head.append(block);
  out.replace(0, head_bytes, head);
  return out;
}

result<log_entry> decode_entry(std::string_view bytes) {
  auto body = body_of(bytes);
  if (!body) return body.error();
  byte_reader r(body->bytes);
  const auto get_shard = [&] { return shard_id(static_cast<std::uint32_t>(r.varint())); };
  log_entry entry;
  const auto inner = decode_entry_prefix(r, entry, body->version);
  if (!inner) return corrupt("bad prefix");
  body->version = *inner;
  entry.owner = get_bytes16<tenant_id>(r);
  entry.collection = collection_id(r.varint());
  if (body->version == 1) entry.parts.push_back({get_shard(), {}});
  entry.request = get_bytes16<request_id>(r);
  entry.fingerprint = r.fixed<std::uint64_t>();
  entry.time_ms = r.fixed<std::int64_t>();
  if (body->version == 1) {
    entry.parts.front().ops = get_ops(r, body->version);
  } else {
    entry.limits = body->version == 2 ? decode_limits_alone(r) : decode_limits(r);
    if (body->version >= entry_version_with_graph) entry.limits.graph = decode_graph_limits(r);
    // Version 2 did not tell HiveHub's word from the configuration's.
    if (body->version == 2 && entry.limits != quota_limits{}) entry.limits.said_ms = entry.time_ms;
    const auto n = get_count(r);
    for (std::size_t i = 0; i < n && r.ok(); ++i) {
      const auto shard = get_shard();
      entry.parts.push_back({shard, get_ops(r, body->version)});
    }
  }
  if (!r.done()) return corrupt("bad body");
  return entry;
}

}  // namespace waggle
