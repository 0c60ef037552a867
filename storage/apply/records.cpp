#include "storage/apply/records.hpp"

#include "base/codec.hpp"
#include "base/names.hpp"
#include "base/uuid.hpp"
#include "storage/apply/bucket_object_codec.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t version = 1;
constexpr std::uint8_t expiring_version = 2;  // of points that have an end, and of what counts them
// 3 for one that is not spread, 2 if it has no aliases, notes and end of its points either, as earlier versions read them.
constexpr std::uint8_t collection_version_with_spread = 4;
constexpr std::uint8_t collection_version_with_task = 5;
constexpr std::uint8_t collection_version_with_tier = 6;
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

std::string encode_collection(const collection_record& record) {
  std::string out;
  byte_writer w(out);
  if (record.tier_changes != 0) {
    w.fixed(collection_version_with_tier);
    w.varint(record.tier_changes);
  }
  const bool plain = record.aliases.empty() && record.notes.empty() && record.ttl_seconds == 0 && !record.spread && !record.task;
  w.fixed<std::uint8_t>(plain ? 2 : record.task ? collection_version_with_task : record.spread ? collection_version_with_spread : 3);
  w.raw({reinterpret_cast<const char*>(record.owner.bytes.data()), 16});
  w.fixed(record.id.value);
  encode_config(out, record.config);
  w.fixed(record.created_ms);
  w.fixed(record.updated_ms);
  put(w, record.uuid);
  if (plain) return out;
  w.varint(record.aliases.size());
  for (const auto& alias : record.aliases) w.text(alias);
  w.text(record.notes);
  w.varint(record.ttl_seconds);
  if (record.task) {
    w.fixed(static_cast<std::uint8_t>(record.task->kind));
    w.text(record.task->snapshot);
    w.fixed(record.task->as_of_ms);
    w.varint(record.task->position);
    for (const auto seq : record.task->last_seqs) w.varint(seq.value);
  }
  if (!record.spread) return out;
  w.varint(record.spread->first.value);
  w.varint(record.spread->revision);
  for (const auto group : record.spread->groups) w.varint(group.value);
  return out;
}

result<collection_record> decode_collection(std::string_view bytes) {
  byte_reader r(bytes);
  auto found = r.fixed<std::uint8_t>();
  collection_record record;
  if (found == collection_version_with_tier) {
    record.tier_changes = r.varint();
    found = r.fixed<std::uint8_t>();
  }
  if (found < 1 || found > collection_version_with_task) return corrupt("collection version");
  if (const auto owner = r.raw(16); owner.size() == 16) std::memcpy(record.owner.bytes.data(), owner.data(), 16);
  record.id = collection_id(r.fixed<std::uint64_t>());
  record.config = decode_config(r);
  record.created_ms = r.fixed<std::int64_t>();
  record.updated_ms = r.fixed<std::int64_t>();
  record.uuid = found == 1 ? collection_uuid(record.owner, record.config.name) : get_uuid(r);
  if (found >= 3) {
    for (auto n = r.varint(); n > 0 && r.ok(); --n) record.aliases.emplace_back(r.text());
    record.notes = r.text();
    record.ttl_seconds = r.varint();
  }
  if (found == collection_version_with_task) {
    auto& task = record.task.emplace();
    task.kind = static_cast<task_kind>(r.fixed<std::uint8_t>());
    if (task.kind > task_kind::writing) r.fail();
    task.snapshot = r.text();
    task.as_of_ms = r.fixed<std::int64_t>();
    task.position = r.varint();
    while (task.last_seqs.size() < record.config.shard_count && r.ok()) task.last_seqs.emplace_back(r.varint());
  }
  if (found == collection_version_with_spread) {
    auto& place = record.spread.emplace();
    place.first = collection_id(r.varint());
    place.revision = r.varint();
    while (place.groups.size() < record.config.shard_count && r.ok()) place.groups.emplace_back(static_cast<std::uint32_t>(r.varint()));
  }
  if (!r.done()) return corrupt("collection");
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
constexpr std::uint8_t tenant_version = 3;
constexpr std::uint8_t expiring_tenant_version = 4;  // says no more than that by its number
constexpr std::uint8_t tenant_version_with_backups = 5;
constexpr std::uint8_t tenant_version_with_annexes = 6;
constexpr std::uint8_t tenant_version_with_models = 7;
constexpr std::uint8_t tenant_version_with_graph = 8;
constexpr std::uint8_t tenant_version_with_work = 9;
constexpr std::uint8_t tenant_version_with_objects = 10;

template <class Counters, class Each>
void each_counter(Counters& u, std::uint8_t record_version, Each each) {
  for (auto* v : {&u.vectors_inserted, &u.vectors_deleted, &u.storage_added, &u.storage_freed, &u.search_count,
                  &u.collections_created, &u.collections_deleted, &u.api_requests})
    each(*v);
  if (record_version >= 3)
    for (auto* v : {&u.cpu_us, &u.bytes_in, &u.bytes_out}) each(*v);
  if (record_version >= tenant_version_with_models)
    for (const auto& counter : model_counters) each(u.models.*counter.value);
  if (record_version >= tenant_version_with_work) each(u.total_cpu_us);
}
void put(byte_writer& w, const usage_mark& m, std::uint8_t record_version) {
  w.varint(m.position);
  w.fixed(m.time_ms);
  each_counter(m.total, record_version, [&](std::uint64_t v) { w.varint(v); });
  for (const auto v : {m.collections, m.points, m.bytes}) w.varint(v);
  if (record_version >= tenant_version_with_graph)
    for (const auto v : {m.graph.nodes, m.graph.relationships, m.graph.bytes}) w.varint(v);
}
usage_mark get_mark(byte_reader& r, std::uint8_t record_version) {
  usage_mark m;
  m.position = r.varint();
  m.time_ms = r.fixed<std::int64_t>();
  each_counter(m.total, record_version, [&](std::uint64_t& v) { v = r.varint(); });
  for (auto* v : {&m.collections, &m.points, &m.bytes}) *v = r.varint();
  if (record_version >= tenant_version_with_graph)
    for (auto* v : {&m.graph.nodes, &m.graph.relationships, &m.graph.bytes}) *v = r.varint();
  return m;
}

bool tells_of_graph(const tenant_record& record) {
  return record.graph_stamp != 0 || record.limits.graph != graph_limits{} || record.now.graph.bytes > 0 || record.reported.graph.bytes > 0 ||
         (record.reporting && record.reporting->graph.bytes > 0);
}
}  // namespace

std::string encode_mark(const usage_mark& mark) {
  std::string out;
  byte_writer w(out);
  const auto written = mark.total.total_cpu_us > 0 ? tenant_version_with_work : mark.graph.bytes > 0 ? tenant_version_with_graph : mark.total.models.any() ? tenant_version_with_models : tenant_version;
  w.fixed(written);
  put(w, mark, written);
  return out;
}

result<usage_mark> decode_mark(std::string_view bytes) {
  byte_reader r(bytes);
  const auto found = r.fixed<std::uint8_t>();
  if (found != tenant_version && (found < tenant_version_with_models || found > tenant_version_with_work)) return corrupt("usage mark version");
  const auto mark = get_mark(r, found);
  if (!r.done()) return corrupt("usage mark");
  return mark;
}

std::string encode_tenant(const tenant_record& record) {
  std::string out;
  byte_writer w(out);
  if (!record.objects.empty()) {
    w.fixed(tenant_version_with_objects);
    write_objects(w, record.objects);
  }
  // The other marks are older, and counters only grow.
  const auto written = record.now.total.total_cpu_us > 0 ? tenant_version_with_work
                       : tells_of_graph(record)    ? tenant_version_with_graph
                       : record.now.total.models.any() ? tenant_version_with_models
                       : record.annexes != 0     ? tenant_version_with_annexes
                       : record.backup_bytes > 0 ? tenant_version_with_backups
                       : record.expires          ? expiring_tenant_version
                                                 : tenant_version;
  w.fixed(written);
  w.fixed(record.last_collection.value);
  put(w, record.now, written);
  w.fixed(record.month);
  w.varint(record.month_requests);
  encode_limits(w, record.limits);
  put(w, record.reported, written);
  w.fixed(static_cast<std::uint8_t>(record.reporting.has_value()));
  if (record.reporting) put(w, *record.reporting, written);
  if (written >= tenant_version_with_backups) {
    w.fixed(static_cast<std::uint8_t>(record.expires));
    w.varint(record.backup_bytes);
  }
  if (written >= tenant_version_with_annexes)
    for (const auto n : {record.annexes, record.leased.points, record.leased.bytes}) w.varint(n);
  if (written >= tenant_version_with_graph) {
    w.fixed(record.graph_stamp);
    encode_graph_limits(w, record.limits.graph);
  }
  return out;
}

result<decoded_tenant> decode_tenant(std::string_view bytes) {
  byte_reader r(bytes);
  auto found = r.fixed<std::uint8_t>();
  decoded_tenant out;
  auto& record = out.record;
  if (found == tenant_version_with_objects) {
    record.objects = read_objects(r);
    found = r.fixed<std::uint8_t>();
  }
  if (found < 1 || found > tenant_version_with_work) return corrupt("tenant version");
  record.expires = found == expiring_tenant_version;
  record.last_collection = collection_id(r.fixed<std::uint64_t>());
  if (found == 1) {
    record.now.collections = r.fixed<std::uint64_t>();
    out.complete = false;
  } else {
    record.now = get_mark(r, found);
    record.month = r.fixed<std::uint32_t>();
    record.month_requests = r.varint();
    record.limits = found == 2 ? decode_limits_alone(r) : decode_limits(r);
    if (found == 2) record.limits.said_ms = r.fixed<std::int64_t>();
    record.reported = get_mark(r, found);
    if (r.fixed<std::uint8_t>() != 0) record.reporting = get_mark(r, found);
    if (found >= tenant_version_with_backups) {
      record.expires = r.fixed<std::uint8_t>() != 0;
      record.backup_bytes = r.varint();
    }
    if (found >= tenant_version_with_annexes)
      for (auto* n : {&record.annexes, &record.leased.points, &record.leased.bytes}) *n = r.varint();
    if (found >= tenant_version_with_graph) {
      record.graph_stamp = r.fixed<std::uint64_t>();
      record.limits.graph = decode_graph_limits(r);
    }
  }
  if (!r.done()) return corrupt("tenant");
  return out;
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
