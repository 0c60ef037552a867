#include "actors/operations/text_chunks.hpp"

#include <algorithm>
#include <array>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "storage/payload/payload.hpp"
#include "storage/text/chunking.hpp"

namespace waggle::ops {
namespace {

constexpr std::array<std::string_view, 4> chunk_members{"content", "chunk_index", "parent_id", "overlap_bytes"};

/// Stored chunks rely on this rule and its numbers: they never change.
std::size_t overlap_between(std::string_view first, std::string_view second, std::optional<std::size_t> bound) {
  constexpr std::size_t usual_bound = 256;
  constexpr std::size_t accidental_max = 16;
  auto bytes = std::min({bound.value_or(usual_bound), first.size(), second.size()});
  while (!first.ends_with(second.substr(0, bytes))) --bytes;
  if (bound || bytes > accidental_max) return bytes;
  const auto start = first.rfind(second.substr(0, usual_bound));
  return start != std::string_view::npos && second.starts_with(first.substr(start)) ? first.size() - start : bytes;
}

json_value parse_stored(json_parser& parser, std::string_view payload) {
  const auto parsed = parser.parse(payload);
  return parsed ? *parsed : json_value();
}

void write_metadata(json_writer& out, json_value payload) {
  if (!payload.is_object()) return;
  for (const auto member : payload.as_object())
    if (std::ranges::count(chunk_members, member.key) == 0)
      out.member_raw(member.key, json_value(member.value).to_text());
}

std::string joined_content(std::span<const point_record> chunks) {
  json_parser parser;
  std::string text;
  std::string previous;
  std::optional<std::size_t> bound;
  for (const auto& chunk : chunks) {
    const auto payload = parse_stored(parser, chunk.data.payload);
    const auto content = payload["content"].is_string() ? payload["content"].as_string() : std::string_view();
    text += content.substr(overlap_between(previous, content, bound));
    previous = content;
    if (std::uint64_t stated = 0; payload["overlap_bytes"].get_uint64(stated)) bound = stated;
  }
  return text;
}

/// The metadata's members, to be spliced behind our own; ours win, and its `parent_id` and `chunk_index` get the prefix
/// `source_`.
void append_members(std::string& payload, std::string_view metadata, std::initializer_list<std::string_view> own) {
  if (metadata.size() <= 2) return;
  json_parser parser;
  const auto parsed = parser.parse(metadata);
  if (!parsed) return;
  for (const auto member : parsed->as_object()) {
    bool taken = false;
    for (const auto name : own) taken |= member.key == name;
    if (taken && member.key != "parent_id" && member.key != "chunk_index") continue;
    payload += ',';
    append_json_string(payload, (taken ? "source_" : "") + std::string(member.key));
    payload += ':';
    json_value(member.value).append_text(payload);
  }
}

std::string text_payload(const text_item& item) {
  std::string payload = "{\"content\":";
  append_json_string(payload, item.text);
  append_members(payload, item.metadata, {"content"});
  payload += '}';
  return payload;
}

std::string chunk_payload(const text_item& item, std::string_view chunk, std::size_t n,
                          std::optional<std::size_t> overlap) {
  std::string payload = "{\"content\":";
  append_json_string(payload, chunk);
  payload += ",\"file_path\":";
  append_json_string(payload, item.file_path);
  payload += ",\"chunk_index\":";
  append_number(payload, static_cast<std::uint64_t>(n));
  payload += ",\"parent_id\":";
  append_json_string(payload, item.id);
  if (overlap) payload += ",\"overlap_bytes\":" + std::to_string(*overlap);
  append_members(payload, item.metadata, {"content", "file_path", "chunk_index", "parent_id", "overlap_bytes"});
  payload += '}';
  return payload;
}

}  // namespace

std::vector<std::optional<std::size_t>> overlap_bounds(std::span<const std::string_view> chunks) {
  const auto overlap_after = [&](std::size_t i) {
    return chunks[i].size() - static_cast<std::size_t>(chunks[i + 1].data() - chunks[i].data());
  };
  std::size_t largest = 0;
  for (std::size_t i = 0; i + 1 < chunks.size(); ++i) largest = std::max(largest, overlap_after(i));
  std::vector<std::optional<std::size_t>> stated(chunks.size());
  std::optional<std::size_t> bound;
  for (std::size_t i = 0; i + 1 < chunks.size(); ++i) {
    const auto overlap = overlap_after(i);
    if (overlap_between(chunks[i], chunks[i + 1], bound) == overlap) continue;
    bound = overlap_between(chunks[i], chunks[i + 1], largest) == overlap ? largest : overlap;
    stated[i] = bound;
  }
  return stated;
}

point_record join_chunks(const std::string& id, std::span<const point_record> chunks) {
  const auto& first = chunks.front().data;
  point_record whole;
  whole.data.id = point_id::trusted(id, false);
  whole.data.expires_ms = first.expires_ms;
  whole.data.vector.resize(first.vector.size());
  for (const auto& chunk : chunks) {
    whole.seq = std::max(whole.seq, chunk.seq);
    for (std::size_t i = 0; i < std::min(first.vector.size(), chunk.data.vector.size()); ++i)
      whole.data.vector[i] += chunk.data.vector[i] / static_cast<float>(chunks.size());
  }
  json_parser parser;
  json_writer out(whole.data.payload);
  out.begin_object().member("content", joined_content(chunks));
  write_metadata(out, parse_stored(parser, first.payload));
  out.end_object();
  return whole;
}

std::string with_chunk_members(std::string_view stored, std::string_view payload) {
  json_parser stored_parser;
  json_parser given_parser;
  const auto chunk = parse_stored(stored_parser, stored);
  const auto given = parse_stored(given_parser, payload);
  std::string text;
  json_writer out(text);
  out.begin_object();
  for (const auto name : chunk_members)
    if (chunk[name].present()) out.member_raw(name, chunk[name].to_text());
  if (chunk["file_path"].present() && !given["file_path"].present())
    out.member_raw("file_path", chunk["file_path"].to_text());
  write_metadata(out, given);
  out.end_object();
  return text;
}

std::size_t estimated_chunk_bytes(const text_item& item) {
  const auto repeated = sizeof(point) + item.metadata.size() + item.file_path.size() + 2 * item.id.size();
  if (!item.auto_chunk || item.text.size() <= item.chunk_size) return repeated + item.text.size();
  const auto stride = item.chunk_size - std::min(item.chunk_overlap, item.chunk_size / 2);
  return (item.text.size() / stride + 1) * (repeated + item.chunk_size);
}

result<void> cut_text(text_item& item, std::size_t payload_bytes_max, std::size_t& room) {
  const auto keep = [&](std::string id, std::string payload) -> result<void> {
    if (payload.size() > payload_bytes_max)
      return failure(ec::payload_too_large, "The payload is larger than limits.max_payload_kb");
    auto parsed = point_id::parse(id);
    if (!parsed) return parsed.error();
    point p;
    p.id = point_id::trusted(std::move(id), item.integer_id && !item.chunked);
    p.payload = std::move(payload);
    p.expires_ms = item.expires_ms;
    item.points.push_back(std::move(p));
    return {};
  };
  item.chunked = item.auto_chunk && item.text.size() > item.chunk_size;
  if (!item.chunked) return keep(item.id, text_payload(item));
  const auto chunks = chunk_text(item.text, item.chunk_size, item.chunk_overlap);
  std::size_t bytes = chunks.size() * (item.metadata.size() + item.file_path.size() + 2 * item.id.size());
  for (const auto chunk : chunks) bytes += chunk.size();
  if (bytes > room)
    return failure(ec::payload_too_large,
                   "The text's chunks, each with a copy of its metadata, exceed the size limit of one write; send less "
                   "text or metadata");
  room -= bytes;
  const auto overlaps = overlap_bounds(chunks);
  std::size_t n = 0;
  for (const auto chunk : chunks) {
    if (auto kept = keep(item.id + "#" + std::to_string(n), chunk_payload(item, chunk, n, overlaps[n])); !kept)
      return kept;
    ++n;
  }
  return {};
}

result<std::string> with_content(std::string_view payload, std::string_view text, std::size_t payload_max) {
  std::string patch_text = "{\"content\":";
  append_json_string(patch_text, text);
  patch_text += '}';
  json_parser parser;
  auto patch = parser.parse(patch_text);
  if (!patch) return patch.error();
  return merge_set(payload, *patch, payload_max);
}

}  // namespace waggle::ops
