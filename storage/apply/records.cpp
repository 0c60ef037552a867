#include "storage/apply/records.hpp"

#include "base/codec.hpp"
#include "base/names.hpp"
#include "base/uuid.hpp"
#include "storage/apply/bucket_object_codec.hpp"
#include "storage/apply/record_fields.hpp"
#include "storage/apply/release_0_3.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t version = 1;
constexpr std::uint8_t expiring_version = 2;  // of points that have an end, and of what counts them
constexpr std::uint8_t collection_record_version = 7;
constexpr std::uint8_t collection_version_with_spread = 4, collection_version_with_task = 5, collection_prefix_with_tier = 6;
constexpr std::uint8_t indexed_snapshot_version = 2;
constexpr std::uint8_t point_version_with_vectors = 3;

failure corrupt(const char* what) {
  failure f(ec::corrupt_data);
  f.log_text = std::string("record: ") + what;
  return f;
}

using uuid_bytes = std::array<std::uint8_t, 16>;
void put(byte_writer& w, const uuid_bytes& id) { w.raw({reinterpret_cast<const char*>(id.data()), id.size()}); }
uuid_bytes get_uuid(byte_reader& r) {
  uuid_bytes id{};
  if (const auto bytes = r.raw(id.size()); bytes.size() == id.size()) std::memcpy(id.data(), bytes.data(), id.size());
  return id;
}
}  // namespace

std::uint64_t logical_bytes(const point& p) {
  auto bytes = width_of(p.stored_as) * p.vector.size() + p.id.str().size() + p.payload.size() + 8 * p.sparse.indices.size();
  for (const auto& v : p.named) bytes += v.name.size() + width_of(v.layout.stored_as) * v.values.size() + 4 * v.indices.size();
  return bytes;
}

std::array<std::uint8_t, 16> collection_uuid(const tenant_id& owner, std::string_view name) {
  static const auto name_space = [] {
    uuid_bytes id{};
    (void)parse_uuid("7f5ac640-3dfe-4e1a-9d82-d82d4ea75501", id);
    return id;
  }();
  return uuid_v5(name_space, canonical_name(owner, name));
}

std::string encode_point(seq_no seq, const point& p) {
  std::string out;
  out.reserve(32 + p.vector.size() * 4 + p.payload.size() + p.sparse.indices.size() * 8);
  byte_writer w(out);
  const bool extended = p.vector.empty() || !p.named.empty() || p.stored_as != datatype::float32;
  w.fixed(extended ? point_version_with_vectors : p.expires_ms == 0 ? version : expiring_version);
  if (extended || p.expires_ms != 0) w.fixed(p.expires_ms);
  w.fixed(seq.value);
  w.fixed(static_cast<std::uint8_t>(p.id.integer()));
  if (extended) {
    vector_codec::write_named(w, p.named);
    w.fixed(static_cast<std::uint8_t>(p.stored_as));
  }
  vector_codec::write_values(w, p.stored_as, p.vector);
  w.text(p.payload);
  w.varint(p.sparse.indices.size());
  for (const auto i : p.sparse.indices) w.fixed(i);
  for (const auto v : p.sparse.values) w.fixed(v);
  return out;
}

result<point_record> decode_point(std::string_view id, std::string_view bytes) {
  byte_reader r(bytes);
  const auto found = r.fixed<std::uint8_t>();
  if (found < version || found > point_version_with_vectors) return corrupt("point version");
  point_record record;
  if (found >= expiring_version) record.data.expires_ms = r.fixed<std::int64_t>();
  record.seq = seq_no(r.fixed<std::uint64_t>());
  record.data.id = point_id::trusted(std::string(id), r.fixed<std::uint8_t>() != 0);
  if (found == point_version_with_vectors) {
    record.data.named = vector_codec::read_named(r);
    record.data.stored_as = vector_codec::read_datatype(r);
    record.data.vector = vector_codec::read_values(r, record.data.stored_as);
  } else {
    r.floats(record.data.vector);
  }
  record.data.payload = r.text();
  const auto n = r.varint();
  if (n > r.left() / 8) return corrupt("point sparse vector");
  for (std::uint64_t i = 0; i < n; ++i) record.data.sparse.indices.push_back(r.fixed<std::uint32_t>());
  for (std::uint64_t i = 0; i < n; ++i) record.data.sparse.values.push_back(r.fixed<float>());
  if (!r.done()) return corrupt("point");
  return record;
}

bool has_ended(std::string_view bytes, std::int64_t now_ms) {
  byte_reader r(bytes);
  const auto expires_ms = r.fixed<std::uint8_t>() >= expiring_version ? r.fixed<std::int64_t>() : 0;
  return expires_ms != 0 && expires_ms <= now_ms;
}

namespace {
void collection_fields(auto io, auto& record, std::uint8_t in_version, auto put_config) {
  const auto implied_by = [&](std::uint8_t old) { return in_version == collection_record_version ? std::nullopt : std::optional(in_version == old); };
  io.nested(record.owner.bytes, put, get_uuid);
  io.fixed(record.id.value);
  io.nested(record.config, put_config, decode_config);
  io.fixed(record.created_ms, record.updated_ms);
  if (in_version >= 2) io.nested(record.uuid, put, get_uuid);
  if (in_version < 3) return;
  io.list(record.aliases, [&](auto& alias) { io.text(alias); });
  io.text(record.notes);
  io.varint(record.ttl_seconds);
  if (io.optional(record.task, implied_by(collection_version_with_task))) {
    io.byte(record.task->kind);
    io.text(record.task->snapshot);
    io.fixed(record.task->as_of_ms);
    io.varint(record.task->position);
    io.repeat(record.task->last_seqs, record.config.shard_count, [&](auto& seq) { io.varint(seq.value); });
    if (in_version == collection_record_version && record.task->kind <= task_kind::restore && record.task->snapshot.empty())
      io.varint(record.task->partner.value);
  }
  if (io.optional(record.spread, implied_by(collection_version_with_spread))) {
    io.varint(record.spread->first.value, record.spread->revision);
    io.repeat(record.spread->groups, record.config.shard_count, [&](auto& group) { io.varint(group.value); });
  }
  if (in_version == collection_record_version) io.varint(record.tier_changes);
}
}  // namespace

std::string encode_collection(const collection_record& record) {
  std::string out;
  byte_writer w(out);
  const auto written = record.in_current_format ? collection_record_version : release_0_3::begin_record(w, record);
  w.fixed(written);
  collection_fields(field_writer{w}, record, written, [&out](byte_writer&, const auto& config) { encode_config(out, config); });
  return out;
}

result<collection_record> decode_collection(std::string_view bytes) {
  byte_reader r(bytes);
  auto found = r.fixed<std::uint8_t>();
  collection_record record;
  record.in_current_format = found == collection_record_version;
  if (found == collection_prefix_with_tier) {
    record.tier_changes = r.varint();
    found = r.fixed<std::uint8_t>();
  }
  if (!record.in_current_format && (found < 1 || found > collection_version_with_task)) return corrupt("collection version");
  collection_fields(field_reader{r}, record, found, nullptr);
  if (!r.done() || (record.task && record.task->kind > task_kind::writing)) return corrupt("collection");
  if (found == 1) record.uuid = collection_uuid(record.owner, record.config.name);
  return record;
}

std::string encode_counters(const shard_counters& c) {
  std::string out;
  byte_writer w(out);
  w.fixed(c.expiring == 0 ? version : expiring_version);
  for (const auto v : {c.last_seq.value, c.points, c.documents, c.bytes, c.payload_bytes}) w.fixed(v);
  if (c.expiring != 0) w.fixed(c.expiring);
  return out;
}

result<shard_counters> decode_counters(std::string_view bytes) {
  byte_reader r(bytes);
  const auto found = r.fixed<std::uint8_t>();
  if (found != version && found != expiring_version) return corrupt("counters version");
  shard_counters c;
  c.last_seq = seq_no(r.fixed<std::uint64_t>());
  c.points = r.fixed<std::uint64_t>();
  c.documents = r.fixed<std::uint64_t>();
  c.bytes = r.fixed<std::uint64_t>();
  c.payload_bytes = r.fixed<std::uint64_t>();
  if (found == expiring_version) c.expiring = r.fixed<std::uint64_t>();
  if (!r.done()) return corrupt("counters");
  return c;
}

namespace {
constexpr std::uint8_t tenant_version = 12, tenant_version_with_objects = 11;
constexpr std::uint8_t expiring_tenant_version = 4;  // says no more than that by its number
constexpr std::uint8_t tenant_version_with_backups = 5, tenant_version_with_annexes = 6, tenant_version_with_models = 7;
constexpr std::uint8_t tenant_version_with_graph = 8, tenant_version_with_work = 9, tenant_prefix_with_objects = 10;
constexpr std::uint8_t mark_version = tenant_version_with_work;

void mark_fields(auto io, auto& mark, std::uint8_t in_version) {
  auto& used = mark.total;
  io.varint(mark.position);
  io.fixed(mark.time_ms);
  io.varint(used.vectors_inserted, used.vectors_deleted, used.storage_added, used.storage_freed, used.search_count,
            used.collections_created, used.collections_deleted, used.api_requests);
  if (in_version >= 3) io.varint(used.cpu_us, used.bytes_in, used.bytes_out);
  if (in_version >= tenant_version_with_models)
    for (const auto& counter : model_counters) io.varint(used.models.*counter.value);
  if (in_version >= tenant_version_with_work) io.varint(used.total_cpu_us);
  io.varint(mark.collections, mark.points, mark.bytes);
  if (in_version >= tenant_version_with_graph) io.varint(mark.graph.nodes, mark.graph.relationships, mark.graph.bytes);
}

void tenant_fields(auto io, auto& record, std::uint8_t in_version) {
  io.fixed(record.last_collection.value);
  if (in_version == 1) return io.fixed(record.now.collections);
  mark_fields(io, record.now, in_version);
  io.fixed(record.month);
  io.varint(record.month_requests);
  io.nested(record.limits, encode_limits, in_version == 2 ? decode_limits_alone : decode_limits);
  if (in_version == 2) io.fixed(record.limits.said_ms);
  mark_fields(io, record.reported, in_version);
  if (io.optional(record.reporting)) mark_fields(io, *record.reporting, in_version);
  if (in_version < tenant_version_with_backups) return;
  io.byte(record.expires);
  io.varint(record.backup_bytes);
  if (in_version >= tenant_version_with_annexes) io.varint(record.annexes, record.leased.points, record.leased.bytes);
  if (in_version < tenant_version_with_graph) return;
  io.fixed(record.graph_stamp);
  io.nested(record.limits.graph, encode_graph_limits, decode_graph_limits);
  if (in_version >= tenant_version_with_objects) io.nested(record.objects, write_objects, read_objects);
}
}  // namespace

std::string encode_mark(const usage_mark& mark) {
  std::string out;
  byte_writer w(out);
  w.fixed(mark_version);
  mark_fields(field_writer{w}, mark, mark_version);
  return out;
}

result<usage_mark> decode_mark(std::string_view bytes) {
  byte_reader r(bytes);
  const auto found = r.fixed<std::uint8_t>();
  if (found != 3 && (found < tenant_version_with_models || found > mark_version)) return corrupt("usage mark version");
  usage_mark mark;
  mark_fields(field_reader{r}, mark, found);
  if (!r.done()) return corrupt("usage mark");
  return mark;
}

std::string encode_tenant(const tenant_record& record) {
  std::string out;
  byte_writer w(out);
  const auto written = record.in_current_format ? tenant_version : release_0_3::begin_record(w, record);
  w.fixed(written);
  tenant_fields(field_writer{w}, record, written);
  return out;
}

result<decoded_tenant> decode_tenant(std::string_view bytes) {
  byte_reader r(bytes);
  auto found = r.fixed<std::uint8_t>();
  tenant_record record;
  record.in_current_format = found == tenant_version || found == tenant_version_with_objects;
  if (found == tenant_prefix_with_objects) {
    record.objects = read_objects(r);
    found = r.fixed<std::uint8_t>();
  }
  if (!record.in_current_format && (found < 1 || found > tenant_version_with_work)) return corrupt("tenant version");
  record.expires = found == expiring_tenant_version;
  tenant_fields(field_reader{r}, record, found);
  if (!r.done()) return corrupt("tenant");
  return decoded_tenant{std::move(record), found != 1};
}

std::string encode_reported(const reported_collections& list) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.varint(list.size());
  for (const auto& one : list) {
    put(w, one.uuid);
    w.text(one.name);
    w.varint(one.points);
    w.varint(one.bytes);
  }
  return out;
}

result<reported_collections> decode_reported(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != version) return corrupt("reported collections version");
  reported_collections list;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    reported_collection one;
    one.uuid = get_uuid(r);
    one.name = r.text();
    one.points = r.varint();
    one.bytes = r.varint();
    list.push_back(std::move(one));
  }
  if (!r.done()) return corrupt("reported collections");
  return list;
}

std::string encode_node_record(const node_record& record) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.fixed(record.version);
  w.text(record.value);
  return out;
}

result<node_record> decode_node_record(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != version) return corrupt("node record version");
  node_record record;
  record.version = r.fixed<std::uint64_t>();
  record.value = r.text();
  if (!r.done()) return corrupt("node record");
  return record;
}

std::string encode_snapshot(const snapshot_record& record) {
  std::string out;
  byte_writer w(out);
  w.fixed(record.index_schemas ? indexed_snapshot_version : version);
  w.fixed(record.created_ms);
  w.fixed(record.points);
  w.fixed(record.bytes);
  if (record.index_schemas) w.text(*record.index_schemas);
  return out;
}

result<snapshot_record> decode_snapshot(std::string_view id, std::string_view bytes) {
  byte_reader r(bytes);
  const auto written = r.fixed<std::uint8_t>();
  if (written != version && written != indexed_snapshot_version) return corrupt("snapshot version");
  snapshot_record record;
  record.id = id;
  record.created_ms = r.fixed<std::int64_t>();
  record.points = r.fixed<std::uint64_t>();
  record.bytes = r.fixed<std::uint64_t>();
  if (written == indexed_snapshot_version) record.index_schemas = r.text();
  if (!r.done()) return corrupt("snapshot");
  return record;
}

std::string encode_outcome(const write_outcome& o, std::uint64_t fingerprint) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.fixed(fingerprint);
  w.fixed(o.index.value);
  w.varint(static_cast<std::uint64_t>(o.code));
  w.text(o.message);
  for (const auto v : {o.inserted, o.updated, o.deleted, o.bytes_added, o.bytes_freed}) w.varint(v);
  w.varint(o.items.size());
  for (const auto& item : o.items) {
    w.varint(static_cast<std::uint64_t>(item.code));
    w.varint(item.seq.value);
    w.fixed(static_cast<std::uint8_t>(item.created));
  }
  w.varint(o.ids.size());
  for (const auto& id : o.ids) w.text(id);
  w.fixed(static_cast<std::uint8_t>(o.collection.has_value()));
  if (o.collection) w.text(encode_collection(*o.collection));
  return out;
}

result<remembered_outcome> decode_outcome(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != version) return corrupt("outcome version");
  remembered_outcome found;
  found.fingerprint = r.fixed<std::uint64_t>();
  auto& o = found.outcome;
  o.index = log_index(r.fixed<std::uint64_t>());
  const auto code = [&] {
    const auto v = r.varint();
    return v < static_cast<std::uint64_t>(ec::count_) ? static_cast<ec>(v) : ec::internal_error;
  };
  o.code = code();
  o.message = r.text();
  if (o.code != ec::ok) o.reason = reason_in_released_text(o.message);
  for (auto* v : {&o.inserted, &o.updated, &o.deleted, &o.bytes_added, &o.bytes_freed}) *v = r.varint();
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    item_outcome item;
    item.code = code();
    item.seq = seq_no(r.varint());
    item.created = r.fixed<std::uint8_t>() != 0;
    o.items.push_back(item);
  }
  for (auto n = r.varint(); n > 0 && r.ok(); --n) o.ids.emplace_back(r.text());
  if (r.fixed<std::uint8_t>() != 0) {
    auto record = decode_collection(r.text());
    if (!record) return record.error();
    o.collection = std::move(*record);
  }
  o.repeated = true;
  if (!r.done()) return corrupt("outcome");
  return found;
}

}  // namespace waggle
