#pragma once
// A chunked text, addressed by the id it was inserted with. Only its chunks `<id>#<n>` are stored, all in one shard.
// Functions that take a reader and no context read the disk: call them through `database::read_disk`.
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/context.hpp"
#include "actors/operations/text_chunks.hpp"
#include "actors/operations/text_write.hpp"

namespace waggle::ops {

/// "" for a payload without text.
std::string content_in(std::string_view payload);
/// Those of `ids` that name a chunked text. A point that has the id itself hides the text.
result<chunks_by_text> texts_among(const collection_reader& reader, std::span<const std::string> ids);
/// `ids` in their order, with each chunked text replaced by its chunks.
result<std::vector<std::string>> expand_texts(const collection_reader& reader, std::span<const std::string> ids);
/// The point with this id, or else the chunked text as one point (`join_chunks`).
result<std::optional<point_record>> get_point_or_text(const collection_reader& reader, const std::string& id,
                                                      std::vector<std::string>* chunk_ids = nullptr);

/// The operations that do to a chunked text what `update` and a new `text` would do to a point. Their items will be
/// those of `write` from `place` on.
reply<std::vector<operation>> plan_text_update(context& c, const collection_reader& reader,
                                               const update_point_op& update, const std::optional<std::string>& text,
                                               text_write& write, std::size_t place);

}  // namespace waggle::ops
