#include "storage/apply/spread.hpp"

#include <algorithm>

#include "base/checksum.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t version = 1, resharding_step_version = 2, resharded_state_version = 2, recovery_step_version = 3;
/// An embedded account has no version byte, so this bit of its position announces the fields of the history.
constexpr std::uint64_t account_with_history = std::uint64_t{1} << 63;
constexpr std::uint64_t account_with_embeddings = std::uint64_t{1} << 62;

/// `write(w, out)` behind the version.
template <class Write>
std::string encoded(Write write, std::uint8_t written = version) {
  std::string out;
  byte_writer w(out);
  w.fixed(written);
  write(w, out);
  return out;
}

template <class T, class Read>
result<T> decoded(std::string_view bytes, const char* what, Read read, std::uint8_t expected = version) {
  byte_reader r(bytes);
  T value;
  if (r.fixed<std::uint8_t>() != expected) r.fail();
  read(r, value);
  if (r.done()) return value;
  failure f(ec::corrupt_data);
  f.log_text = std::string("record: ") + what;
  return f;
}

template <class Id>
Id read_id(byte_reader& r) {
  return Id(static_cast<typename Id::rep>(r.varint()));
}

template <class Enum>
Enum read_choice(byte_reader& r, Enum last) {
  const auto value = static_cast<Enum>(r.fixed<std::uint8_t>());
  if (value > last) r.fail();
  return value;
}
}  // namespace

tenant_id annex_of(const tenant_id& owner, group_id group, group_hash groups) {
  const auto digest = sha256("annex " + to_string(owner) + " " + std::to_string(group.value));
  tenant_id id;
  std::copy_n(digest.begin(), id.bytes.size(), id.bytes.begin());
  id.bytes[6] = annex_version;
  id.bytes[8] = annex_variant;
  if (group.value >= groups.count) {
    id.bytes[7] = annex_in_added_group;
    id.bytes[9] = static_cast<std::uint8_t>(group.value);
    return id;
  }
  // Two bytes are counted up until it is at home there.
  for (std::uint32_t n = 0; n <= 0xffff; ++n) {
    id.bytes[7] = static_cast<std::uint8_t>(n >> 8);
    id.bytes[9] = static_cast<std::uint8_t>(n);
    if (home_group(id, groups) == group) break;
  }
  return id;
}

void write_account(byte_writer& w, const shard_account& a) {
  const auto& c = a.counters;
  for (const auto n : {a.position | (a.keeps_history ? account_with_history : 0) | (a.embedded_texts != 0 ? account_with_embeddings : 0), c.last_seq.value, c.points, c.documents, c.bytes, c.payload_bytes, c.expiring, a.bytes, a.points_inserted,
                       a.bytes_added, a.revision, a.void_upto})
    w.varint(n);
  w.fixed(a.founded_ms);
  if (a.keeps_history)
    for (const auto n : {a.history_floor.value, a.history_bytes}) w.varint(n);
  if (a.embedded_texts != 0)
    for (const auto n : {a.embedded_texts, a.embedded_bytes}) w.varint(n);
}

shard_account read_account(byte_reader& r) {
  shard_account a;
  auto& c = a.counters;
  for (auto* n : {&a.position, &c.last_seq.value, &c.points, &c.documents, &c.bytes, &c.payload_bytes, &c.expiring, &a.bytes, &a.points_inserted,
                  &a.bytes_added, &a.revision, &a.void_upto})
    *n = r.varint();
  a.founded_ms = r.fixed<std::int64_t>();
  a.keeps_history = (a.position & account_with_history) != 0;
  const bool has_embeddings = (a.position & account_with_embeddings) != 0;
  a.position &= ~(account_with_history | account_with_embeddings);
  if (a.keeps_history)
    for (auto* n : {&a.history_floor.value, &a.history_bytes}) *n = r.varint();
  if (has_embeddings)
    for (auto* n : {&a.embedded_texts, &a.embedded_bytes}) *n = r.varint();
  return a;
}

std::string encode_shard_account(const shard_account& account) {
  return encoded([&](byte_writer& w, std::string&) { write_account(w, account); });
}

result<shard_account> decode_shard_account(std::string_view bytes) {
  return decoded<shard_account>(bytes, "shard account", [](byte_reader& r, shard_account& a) { a = read_account(r); });
}

std::string encode_shard_fence(const shard_fence& fence) {
  return encoded([&](byte_writer& w, std::string&) {
    w.varint(fence.attempt);
    w.varint(fence.lifted);
  });
}

result<shard_fence> decode_shard_fence(std::string_view bytes) {
  return decoded<shard_fence>(bytes, "shard fence", [](byte_reader& r, shard_fence& fence) {
    fence.attempt = r.varint();
    fence.lifted = r.varint() != 0;
  });
}

bool spread_state::answers_retries(const std::vector<spread_state>& all, std::uint64_t position, request_retention retention, std::int64_t now_ms) const {
  const auto serves_it = [this](const spread_state& other) { return other.collection == collection && other.now == phase::serving; };
  const auto serving = std::ranges::find_if(all, serves_it);
  if (kept_until == 0 || serving == all.end()) return false;
  return position < kept_until || (retention.by_time() && now_ms - serving->since_ms < retention.ms());
}

std::string encode_spread_state(const spread_state& s) {
  const bool resharded = s.replaces.value != 0 || s.kept_until != 0;
  return encoded([&](byte_writer& w, std::string&) {
    w.varint(s.collection.value);
    w.varint(s.first.value);
    w.fixed(static_cast<std::uint8_t>(s.now));
    w.fixed(s.since_ms);
    w.varint(s.shards_before);
    w.varint(s.has_old_points);
    w.varint(s.shards.size());
    for (const auto& [group, told, lease] : s.shards) {
      w.varint(group.value);
      write_account(w, told);
      for (const auto n : {lease.number, std::uint64_t{lease.open}, lease.ceiling.points, lease.ceiling.bytes}) w.varint(n);
    }
    if (!resharded) return;
    w.varint(s.replaces.value);
    w.varint(s.kept_until);
    w.varint(s.is_dropped);
  }, resharded ? resharded_state_version : version);
}

result<spread_state> decode_spread_state(std::string_view bytes) {
  const bool resharded = bytes.starts_with(static_cast<char>(resharded_state_version));
  return decoded<spread_state>(bytes, "spread collection", [resharded](byte_reader& r, spread_state& s) {
    s.collection = read_id<collection_id>(r);
    s.first = read_id<collection_id>(r);
    s.now = read_choice(r, spread_state::phase::retired);
    s.since_ms = r.fixed<std::int64_t>();
    s.shards_before = static_cast<std::uint32_t>(r.varint());
    s.has_old_points = r.varint() != 0;
    for (auto n = r.varint(); n > 0 && r.ok(); --n)
      s.shards.push_back({read_id<group_id>(r), read_account(r), {r.varint(), r.varint() != 0, {r.varint(), r.varint()}}});
    if (!resharded) return;
    s.replaces = read_id<collection_id>(r);
    s.kept_until = r.varint();
    s.is_dropped = r.varint() != 0;
  }, resharded ? resharded_state_version : version);
}

result<std::optional<spread_state>> find_spread_state(const write_overlay& store, const tenant_id& owner, collection_id first) {
  const auto bytes = store.get(kv_family::meta, tenant_keyspace::of_verified_owner(owner).spread_record(first));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<spread_state>();
  auto state = decode_spread_state(**bytes);
  if (!state) return state.error();
  return std::optional(std::move(*state));
}

result<std::vector<spread_state>> spread_states_of(const write_overlay& store, const tenant_id& owner) {
  result<std::vector<spread_state>> all;
  const auto [begin, end] = tenant_keyspace::of_verified_owner(owner).range(collection_id{}, shard_id{}, 'W');
  const auto scanned = store.scan(kv_family::meta, begin, end, [&all](std::string_view, std::string_view value) {
    auto state = decode_spread_state(value);
    if (!state) all = state.error();
    if (all) all->push_back(std::move(*state));
  });
  if (!scanned) return scanned.error();
  return all;
}

spread_op encode_step(const spread_step& s) {
  return {encoded([&](byte_writer& w, std::string& out) {
    w.fixed(static_cast<std::uint8_t>(s.what));
    w.varint(s.which.value);
    w.varint(s.groups.size());
    for (const auto group : s.groups) w.varint(group.value);
    w.varint(s.seq);
    w.varint(s.lines.size());
    for (const auto& line : s.lines) {
      w.varint(line.shard.value);
      write_account(w, line.told);
      w.varint(line.wants.points);
      w.varint(line.wants.bytes);
    }
    w.text(s.outcome);
    w.text(s.snapshots);
    if (s.what != spread_step::kind::found) return;
    encode_config(out, s.config);
    w.fixed(s.founded_ms);
  }, recovery_step_version)};
}

result<spread_step> decode_step(const spread_op& op) {
  const bool reshards = op.step.starts_with(static_cast<char>(resharding_step_version));
  const bool recovers = op.step.starts_with(static_cast<char>(recovery_step_version));
  return decoded<spread_step>(op.step, "step of a spread collection", [reshards, recovers](byte_reader& r, spread_step& s) {
    s.what = read_choice(r, recovers ? spread_step::kind::archive : reshards ? spread_step::kind::unfence : spread_step::kind::drop);
    s.which = read_id<collection_id>(r);
    for (auto n = r.varint(); n > 0 && r.ok(); --n) s.groups.push_back(read_id<group_id>(r));
    s.seq = r.varint();
    for (auto n = r.varint(); n > 0 && r.ok(); --n) s.lines.push_back({read_id<shard_id>(r), read_account(r), {r.varint(), r.varint()}});
    s.outcome = r.text();
    if (recovers) s.snapshots = r.text();
    if (s.what != spread_step::kind::found) return;
    s.config = decode_config(r);
    s.founded_ms = r.fixed<std::int64_t>();
  }, recovers ? recovery_step_version : reshards ? resharding_step_version : version);
}

shard_terms_op encode_terms(const shard_terms& t) {
  return {encoded([&](byte_writer& w, std::string&) {
    for (const auto n : {t.revision, t.ttl_seconds, t.lease, t.void_upto}) w.varint(n);
    for (const auto n : {t.hnsw.m, t.hnsw.ef_construction, t.hnsw.ef_search}) w.varint(n);
    w.text(t.quantization);
    for (const auto& most : {t.points_max, t.bytes_max}) {
      w.fixed(static_cast<std::uint8_t>(most.has_value()));
      if (most) w.varint(*most);
    }
    if (t.notes) w.text(*t.notes);
    if (t.notes && t.vectors) vector_codec::write_schema(w, *t.vectors);
  })};
}

result<shard_terms> decode_terms(const shard_terms_op& op) {
  return decoded<shard_terms>(op.terms, "terms of a shard", [](byte_reader& r, shard_terms& t) {
    for (auto* n : {&t.revision, &t.ttl_seconds, &t.lease, &t.void_upto}) *n = r.varint();
    for (auto* n : {&t.hnsw.m, &t.hnsw.ef_construction, &t.hnsw.ef_search}) *n = static_cast<std::uint32_t>(r.varint());
    t.quantization = r.text();
    for (auto* most : {&t.points_max, &t.bytes_max})
      if (r.fixed<std::uint8_t>() != 0) *most = r.varint();
    if (!r.done()) t.notes = r.text();
    if (!r.done()) t.vectors = vector_codec::read_schema(r);
  });
}

}  // namespace waggle
