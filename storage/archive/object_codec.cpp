#include "storage/archive/object_codec.hpp"

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/crypto.hpp"
#include "base/text_out.hpp"
#include "storage/json/record_reader.hpp"
#include "storage/log/lz4_block.hpp"
#include "storage/seal/portable_file.hpp"

namespace waggle {
namespace {
constexpr char object_version = 1;
/// The last record of a chunk may be a large one.
constexpr std::size_t unpacked_bytes_max = std::size_t{1} << 30;
constexpr std::size_t checksum_frame_bytes = 1 + sizeof(std::uint32_t);

std::string with_checksum(std::string_view body) {
  std::string bytes(1, object_version);
  byte_writer w(bytes);
  w.fixed(crc32c(body));
  w.raw(body);
  return bytes;
}

std::optional<std::string_view> checked_body(std::string_view bytes) {
  byte_reader r(bytes);
  const bool is_known = r.fixed<char>() == object_version;
  const auto checksum = r.fixed<std::uint32_t>();
  const auto body = r.raw(r.left());
  return r.ok() && is_known && crc32c(body) == checksum ? std::optional(body) : std::nullopt;
}
}  // namespace

failure damaged_object(std::string_view name) {
  return {ec::backup_corrupt, "The archive's object " + std::string(name) + " is damaged or missing"};
}

std::string seal_object(const secret_key& key, const std::string& name, std::string_view content) {
  constexpr int acceleration = 8;  // most of the bytes are vectors, which do not compress
  return object_version + seal(key.bytes(), pack_lz4(content, acceleration), name);
}

result<std::string> open_object(const secret_key& key, const std::string& name, std::string_view sealed) {
  const auto packed = sealed.starts_with(object_version) ? unseal(key.bytes(), sealed.substr(1), name) : std::nullopt;
  auto content = packed ? unpack_lz4(*packed, unpacked_bytes_max) : failure(ec::corrupt_data);
  if (!content) return damaged_object(name);
  return content;
}

std::string encode_batch_header(const std::vector<batch_part>& parts) {
  std::string list;
  byte_writer w(list);
  for (const auto& part : parts) {
    w.text(part.name.text());
    w.varint(part.bytes);
  }
  return with_checksum(pack_lz4(list));
}

result<std::vector<batch_part>> decode_batch_header(std::string_view bytes) {
  const auto packed = checked_body(bytes);
  const auto list = packed ? unpack_lz4(*packed, unpacked_bytes_max) : failure(ec::corrupt_data);
  if (!list) return failure(ec::backup_corrupt);
  std::vector<batch_part> parts;
  for (byte_reader r(*list); r.left() > 0;) {
    const auto name = chunk_name::parse(r.text());
    const auto size = r.varint();
    if (!name || !r.ok()) return failure(ec::backup_corrupt);
    parts.push_back({*name, size});
  }
  return parts;
}

result<std::string> wrap_stream_key(const secret_key& key, const backup_keys* masters) {
  auto bytes = with_checksum(key.bytes());
  if (masters == nullptr) return bytes;
  const auto file = portable_file::begin(*masters);
  if (!file.cipher.apply(0, bytes.data(), bytes.size())) return failure(ec::internal_error);
  return file.head + bytes;
}

result<secret_key> unwrap_stream_key(std::string_view object, const backup_keys* masters) {
  std::string bytes(object);
  if (portable_file::is_encrypted(object)) {
    const auto cipher = masters ? portable_file::open(*masters, object) : portable_file::wrong_key(object, "");
    if (!cipher) return cipher.error();
    bytes.erase(0, stored_file::head_bytes);
    if (!cipher->apply(0, bytes.data(), bytes.size())) return failure(ec::internal_error);
  }
  const auto body = checked_body(bytes);
  if (!body || body->size() != secret_key::size) return failure(ec::backup_corrupt);
  secret_key key(*body);
  wipe(bytes);
  return key;
}

bool is_unwrapped_stream_key(std::uint64_t bytes) { return bytes == checksum_frame_bytes + secret_key::size; }

std::string encode_owner_document(const owner_document& owner) {
  std::string json;
  json_writer w(json);
  w.begin_object().member("format_version", int{object_version}).member("token", owner.token);
  w.member("written_ms", owner.written_ms).member("earliest_ms", owner.earliest_ms).key("timelines").begin_array();
  for (const auto& one : owner.timelines) {
    w.begin_object().member("number", one.number).member("began_ms", one.began_ms);
    if (one.from_ms != newest_time) w.member("from_ms", one.from_ms);
    w.end_object();
  }
  w.end_array().end_object();
  return json + '\n';
}

result<owner_document> decode_owner_document(std::string_view json) {
  record_reader in(json);
  owner_document owner{
      in.text("token"), in.number<std::int64_t>("written_ms"), in.number<std::int64_t>("earliest_ms"), {}};
  if (in["timelines"].is_array())
    for (const auto item : in["timelines"].as_array()) {
      record_reader one{json_value(item)};
      owner.timelines.push_back({one.number<std::uint64_t>("number"), one.number<std::int64_t>("began_ms"),
                                 one.number_or_none<std::int64_t>("from_ms").value_or(newest_time)});
      if (!one.ok()) in.fail();
    }
  if (in.number<std::uint64_t>("format_version") != object_version || !in.ok() || owner.timelines.empty())
    return failure(ec::backup_corrupt, "The archive's owner object is damaged, or is of a later release");
  return owner;
}

}  // namespace waggle
