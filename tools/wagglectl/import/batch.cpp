#include "tools/wagglectl/import/batch.hpp"

#include <algorithm>

#include "base/checksum.hpp"
#include "base/ids.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"

namespace waggle::ctl {
namespace {
import_batch::kind kind_of(const import_record& r) {
  return r.has_vectors() ? import_batch::kind::vectors : import_batch::kind::texts;
}
/// A payload that has its own `content` keeps it.
bool has_content(const std::string& payload) {
  if (payload.find("\"content\"") == std::string::npos) return false;
  json_parser parser;
  const auto value = parser.parse(payload);
  return value && (*value)["content"].present();
}
/// A vector's own text is kept where text inserts keep theirs: payload.content (contract rest.md §4).
void append_payload(std::string& out, const import_record& r, bool with_text) {
  if (!with_text) {
    out += r.payload.empty() ? "{}" : r.payload;
    return;
  }
  out += "{\"content\":";
  append_json_string(out, r.text);
  if (r.payload.size() > 2) {
    out += ',';
    out.append(r.payload, 1);
  } else {
    out += '}';
  }
}
}  // namespace

std::string derive_request_id(std::string_view run_id, std::uint64_t index, std::string_view body) {
  std::string seed(run_id);
  seed += '/';
  seed += std::to_string(index);
  seed += '/';
  const auto body_digest = sha256(body);
  seed.append(reinterpret_cast<const char*>(body_digest.data()), body_digest.size());
  auto digest = sha256(seed);
  digest[6] = static_cast<std::uint8_t>((digest[6] & 0x0f) | 0x80);
  digest[8] = static_cast<std::uint8_t>((digest[8] & 0x3f) | 0x80);
  std::array<std::uint8_t, 16> id;
  std::copy_n(digest.begin(), id.size(), id.begin());
  return format_uuid(id);
}

void keep_items(import_batch& batch, const std::function<bool(std::size_t)>& is_kept) {
  import_batch kept;
  kept.body = batch.body.substr(0, batch.offsets.front());
  for (std::size_t i = 0; i < batch.offsets.size(); ++i) {
    if (!is_kept(i)) continue;
    const auto end = i + 1 < batch.offsets.size() ? batch.offsets[i + 1] - 1 : batch.body.size() - 2;
    if (!kept.offsets.empty()) kept.body += ',';
    kept.offsets.push_back(kept.body.size());
    kept.body.append(batch.body, batch.offsets[i], end - batch.offsets[i]);
    kept.positions.push_back(batch.positions[i]);
    kept.files.push_back(batch.files[i]);
  }
  batch.body = std::move(kept.body) + "]}";
  batch.offsets = std::move(kept.offsets);
  batch.positions = std::move(kept.positions);
  batch.files = std::move(kept.files);
  batch.request_id = derive_request_id(batch.request_id, batch.index, batch.body);
}

import_batch slice_of(const import_batch& batch, std::size_t first, std::size_t last) {
  import_batch out = batch;
  keep_items(out, [=](std::size_t i) { return i >= first && i < last; });
  out.request_id = derive_request_id(batch.request_id, first, out.body);
  return out;
}

bool batch_builder::fits(const import_record& r) const { return empty() || (!full() && batch_.what == kind_of(r)); }

void batch_builder::add(const import_record& r) {
  std::string& body = batch_.body;
  if (empty()) {
    batch_.what = kind_of(r);
    body = R"({"continue_on_error":true,"points":[)";
  } else {
    body += ',';
  }
  batch_.offsets.push_back(body.size());
  body += "{\"id\":";
  if (r.integer_id)
    body += r.id;
  else
    append_json_string(body, r.id);
  if (batch_.what == import_batch::kind::vectors) {
    if (!r.vector.empty()) {
      body += ",\"vector\":";
      append_floats(body, r.vector);
    }
    const bool with_text = r.has_text && !has_content(r.payload);
    if (with_text || !r.payload.empty()) {
      body += ",\"payload\":";
      append_payload(body, r, with_text);
    }
  } else {
    batch_.text_bytes += r.text.size();
    body += ",\"text\":";
    append_json_string(body, r.text);
    if (!r.payload.empty()) body.append(",\"payload\":").append(r.payload);
  }
  body += r.more;
  body += '}';
  batch_.positions.push_back(r.position);
  batch_.files.push_back(r.file);
}

import_batch batch_builder::take(std::uint64_t offset, std::uint64_t consumed) {
  import_batch out = std::move(batch_);
  batch_ = {};
  if (!out.positions.empty()) out.body += "]}";
  out.index = index_++;
  out.request_id = derive_request_id(run_id_, out.index, out.body);
  out.rejected_before = rejected_;
  rejected_ = 0;
  out.end_offset = offset;
  out.end_consumed = consumed;
  return out;
}

}  // namespace waggle::ctl
