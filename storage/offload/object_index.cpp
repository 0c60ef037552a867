#include "storage/offload/object_index.hpp"

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tier_record.hpp"
#include "storage/kv/tenant_route.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t object_index_version = 1;

void write_shard_index(byte_writer& out, const object_index::shard& shard) {
  out.varint(shard.last_seq.value);
  out.varint(shard.files.size());
  for (const auto& file : shard.files) {
    out.text(file.ref.file);
    for (const auto number : {file.ref.range.first.value, file.ref.range.last.value, file.bytes}) out.varint(number);
    out.varint(file.opening.size());
    for (const auto& extent : file.opening) {
      out.varint(extent.offset);
      out.varint(extent.size);
    }
  }
  out.varint(shard.unused_rows.size());
  std::uint64_t before = 0;
  for (const auto seq : shard.unused_rows) out.varint(seq.value - std::exchange(before, seq.value));
  out.varint(shard.expiry_ms.size());
  before = 0;
  for (const auto& [seq, ms] : shard.expiry_ms) {
    out.varint(seq.value - std::exchange(before, seq.value));
    out.fixed(ms);
  }
  out.varint(shard.keys.size());
  for (const auto& [key, value] : shard.keys) {
    out.text(key);
    out.text(value);
  }
}

object_index::shard read_shard_index(byte_reader& in) {
  object_index::shard shard;
  shard.last_seq = seq_no(in.varint());
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    auto& file = shard.files.emplace_back();
    file.ref.file = in.text();
    file.ref.range = {seq_no(in.varint()), seq_no(in.varint())};
    file.bytes = in.varint();
    for (auto extents = in.varint(); extents > 0 && in.ok(); --extents) {
      const auto& extent = file.opening.emplace_back(file_extent{in.varint(), in.varint()});
      if (extent.offset > file.bytes || extent.size > file.bytes - extent.offset) in.fail();
    }
    if (!file.ref.file.ends_with(".segment") || file.ref.file.find('/') != std::string::npos) in.fail();
  }
  std::uint64_t seq = 0;
  for (auto left = in.varint(); left > 0 && in.ok(); --left) shard.unused_rows.emplace_back(seq += in.varint());
  seq = 0;
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    seq += in.varint();
    shard.expiry_ms.emplace_hint(shard.expiry_ms.end(), seq_no(seq), in.fixed<std::int64_t>());
  }
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    const auto key = in.text();
    if (key.empty() || std::ranges::count(offloaded_kinds, key.front()) == 0) in.fail();
    shard.keys.emplace_hint(shard.keys.end(), key, in.text());
  }
  return shard;
}
}  // namespace

std::string object_index::shard::point_record(const row_fields& row, datatype stored_as) const {
  point whole;
  whole.id = point_id::trusted(std::string(row.id), row.integer_id);
  whole.vector.assign(row.vector.begin(), row.vector.end());
  whole.payload = row.payload;
  whole.sparse.indices.assign(row.sparse.indices.begin(), row.sparse.indices.end());
  whole.sparse.values.assign(row.sparse.values.begin(), row.sparse.values.end());
  whole.named = row.vectors.copy_named();
  whole.stored_as = stored_as;
  if (const auto expires = expiry_ms.find(row.seq); expires != expiry_ms.end()) whole.expires_ms = expires->second;
  return encode_point(row.seq, whole);
}

std::uint64_t object_index::file_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& one : shards)
    for (const auto& stored : one.files) bytes += stored.bytes;
  return bytes;
}

std::uint64_t object_index::last_seqs() const {
  std::uint64_t sum = 0;
  for (const auto& one : shards) sum += one.last_seq.value;
  return sum;
}

bool object_index::can_be_paged() const {
  return std::ranges::all_of(shards, [](const shard& one) {
    return std::ranges::none_of(one.files, [](const file& stored) { return stored.opening.empty(); });
  });
}

std::uint64_t checksum_of(std::string_view key, std::string_view value) {
  return std::uint64_t{crc32c(key.substr(tenant_route::collection_prefix_bytes))} << 32U | crc32c(value);
}

std::string encode_object_index(const object_index& index) {
  std::string bytes;
  byte_writer out(bytes);
  out.fixed(object_index_version);
  out.fixed(static_cast<std::uint8_t>(index.measure));
  out.varint(index.dimension);
  out.fixed(static_cast<std::uint8_t>(index.stored_as));
  out.fixed(index.checksum);
  out.varint(index.shards.size());
  for (const auto& shard : index.shards) write_shard_index(out, shard);
  return bytes;
}

result<object_index> decode_object_index(std::string_view bytes) {
  byte_reader in(bytes);
  if (in.fixed<std::uint8_t>() != object_index_version) in.fail();
  object_index index;
  index.measure = static_cast<metric>(in.fixed<std::uint8_t>());
  index.dimension = static_cast<std::uint32_t>(in.varint());
  index.stored_as = vector_codec::read_datatype(in);
  index.checksum = in.fixed<std::uint64_t>();
  for (auto left = in.varint(); left > 0 && in.ok(); --left) index.shards.push_back(read_shard_index(in));
  if (in.done() && index.measure <= metric::manhattan) return index;
  failure why(ec::corrupt_data);
  why.log_text = "the index of an offloaded object is malformed";
  return why;
}

}  // namespace waggle
