#include "actors/operations/chunked_texts.hpp"

#include <algorithm>

#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::ops {
namespace {

using chunk_records = std::vector<point_record>;

/// Each chunk is written only while it has the version that was read.
result<std::vector<operation>> replace_metadata(const chunk_records& chunks, const update_point_op& update,
                                                std::size_t payload_bytes_max) {
  const auto whole = join_chunks(update.id, chunks);
  if (update.if_version && *update.if_version != whole.seq.value) return failure(ec::precondition_failed);
  if (update.vector && *update.vector != whole.data.vector)
    return failure::validation("vector", "text '" + update.id + "' has one vector per chunk; update a chunk such as '" +
                                             chunks.front().data.id.str() + "', or send text");
  if (const auto content = content_in(update.payload.value_or(""));
      !content.empty() && content != content_in(whole.data.payload))
    return failure::validation("content", "text '" + update.id + "' is stored in chunks; send new content as text");
  const auto metadata = with_chunk_members("", update.payload.value_or(""));
  std::vector<operation> ops;
  std::size_t bytes = 0;
  for (const auto& chunk : chunks) {
    auto payload = update.payload ? with_chunk_members(chunk.data.payload, metadata) : chunk.data.payload;
    bytes += payload.size();
    if (payload.size() > payload_bytes_max || bytes > limits::log_entry_bytes_max)
      return failure(ec::payload_too_large, "The metadata is too large to store in each chunk of '" + update.id + "'");
    ops.emplace_back(update_point_op{chunk.data.id.str(), std::nullopt, std::move(payload), chunk.seq.value});
  }
  return ops;
}

/// The chunk size is not stored. The longest chunk shows it closely enough to keep within a model's input limit.
std::size_t chunk_size_of(const chunk_records& chunks) {
  constexpr auto step = limits::chunk_bytes_min;
  std::size_t longest = 1;
  for (const auto& chunk : chunks) longest = std::max(longest, content_in(chunk.data.payload).size());
  return std::min((longest + step - 1) / step * step, limits::chunk_bytes_max);
}

/// The points have no vectors yet, unless the update brings one: then the text is stored whole.
result<std::vector<operation>> replace_content(const chunk_records& chunks, const update_point_op& update,
                                               const std::string& text, std::size_t payload_bytes_max) {
  if (update.if_version)
    return failure::validation("if_version",
                               "cannot guard a new text for '" + update.id + "', which is stored in chunks; remove it");
  const auto& first = chunks.front().data;
  text_item item;
  item.id = update.id;
  item.text = text;
  item.metadata = with_chunk_members("", update.payload.value_or(first.payload));
  json_parser parser;
  if (const auto merged = parser.parse(with_chunk_members(first.payload, item.metadata));
      merged && (*merged)["file_path"].is_string())
    item.file_path = (*merged)["file_path"].as_string();
  item.expires_ms = first.expires_ms;
  item.auto_chunk = !update.vector;
  item.chunk_size = chunk_size_of(chunks);
  item.chunk_overlap = item.chunk_size * text_options().chunk_overlap / text_options().chunk_size;
  auto room = limits::log_entry_bytes_max;
  if (auto cut = cut_text(item, payload_bytes_max, room); !cut) return cut.error();
  if (update.vector) item.points.front().vector = *update.vector;
  std::vector<operation> ops;
  ops.emplace_back(replace_text_op{update.id, std::move(item.points)});
  return ops;
}

}  // namespace

std::string content_in(std::string_view payload) {
  const auto content = text_content(payload);
  return content ? content->value_or("") : "";
}

result<chunks_by_text> texts_among(const collection_reader& reader, std::span<const std::string> ids) {
  auto texts = reader.chunk_ids(ids);
  if (!texts) return texts;
  std::vector<std::string> found;
  for (const auto& [id, chunks] : *texts) found.push_back(id);
  const auto read = reader.get_each(
      found,
      [&texts](const std::string& id, std::optional<point_record>& point) {
        if (point) texts->erase(id);
        return true;
      },
      /*needs_vectors=*/false);
  if (!read) return read.error();
  return texts;
}

result<std::vector<std::string>> expand_texts(const collection_reader& reader, std::span<const std::string> ids) {
  auto texts = texts_among(reader, ids);
  if (!texts) return texts.error();
  std::vector<std::string> stored;
  for (const auto& id : ids) {
    if (const auto text = texts->find(id); text != texts->end())
      std::ranges::move(std::exchange(text->second, {}), std::back_inserter(stored));  // a repeated text counts once
    else
      stored.push_back(id);
  }
  return stored;
}

result<std::optional<point_record>> get_point_or_text(const collection_reader& reader, const std::string& id,
                                                      std::vector<std::string>* chunk_ids) {
  auto found = reader.get(id);
  if (!found || *found) return found;
  const auto chunks = reader.chunks(id);
  if (!chunks) return chunks.error();
  if (chunks->empty()) return found;
  if (chunk_ids)
    for (const auto& chunk : *chunks) chunk_ids->push_back(chunk.data.id.str());
  return std::optional(join_chunks(id, *chunks));
}

reply<std::vector<operation>> plan_text_update(context& c, const collection_reader& reader,
                                               const update_point_op& update, const std::optional<std::string>& text,
                                               text_write& write, std::size_t place) {
  std::vector<std::string> contents;
  auto planning = c.db.read_disk(c.scope, [&]() -> result<std::vector<operation>> {
    const auto chunks = reader.chunks(update.id);
    if (!chunks) return chunks.error();
    if (chunks->empty()) return failure(ec::vector_not_found, "Vector '" + update.id + "' not found");
    json_parser parser;
    if (const auto given = parser.parse(update.payload.value_or("{}")))
      for (const std::string name : {"parent_id", "chunk_index"})
        if ((*given)[name].present())
          return failure::validation(name, "belongs to the chunks of text '" + update.id + "'; use source_" + name);
    if (!text) return replace_metadata(*chunks, update, c.config.limits.payload_bytes_max);
    auto planned = replace_content(*chunks, update, *text, c.config.limits.payload_bytes_max);
    const auto& first = chunks->front().data;
    const auto source = known_vector_source(reader.record());
    const bool embeds = has_word_hashes(first) ? !embeds_nothing(reader.record())
                                               : source == vector_origin::model || source == vector_origin::word_hashes;
    if (!embeds && !update.vector && !first.vector.empty())
      return failure::validation("vector", "is required beside `text`: the chunks have vectors of your own");
    if (planned && embeds && !update.vector)
      for (const auto& p : std::get<replace_text_op>(planned->front()).points)
        contents.push_back(content_in(p.payload));
    return planned;
  });
  auto ops = co_await std::move(planning);
  if (!ops || contents.empty()) co_return ops;
  const auto& config = reader.record().config;
  if (contents.size() * config.dimension * sizeof(float) > limits::log_entry_bytes_max)
    co_return failure(ec::payload_too_large, "The vectors of text '" + update.id + "' exceed 256 MiB; split the text");
  if (auto same = check_embedding_model(c, reader.record()); !same) co_return same.error();
  const auto vector_bytes = contents.size() * config.dimension * sizeof(float);
  if (const auto room = co_await c.scope.reserve_points(vector_bytes); !room) co_return room.error();
  auto vectors = co_await write.embed(reader.record(), contents);
  if (!vectors) co_return vectors.error();
  auto& points = std::get<replace_text_op>(ops->front()).points;
  for (std::size_t i = 0; i < points.size(); ++i) {
    points[i].vector = std::move((*vectors)[i]);
    write.meter(place + i, contents[i].size());
  }
  co_return ops;
}

}  // namespace waggle::ops
