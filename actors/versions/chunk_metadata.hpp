#pragma once
// Tells the members that make a point a chunk of a document from the metadata beside them. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle::documents {

bool is_document_chunk(std::string_view id, std::string_view payload);
/// Of a document, or of a text that the node has cut. A client's own points may have `parent_id` too.
bool is_generated_chunk(std::string_view id, std::string_view payload);

/// The chunk's own members, and the others of `given`.
std::string with_metadata(std::string_view chunk, std::string_view given);
/// VALIDATION_ERROR if `edited` changes a member of the chunk's own. `may_omit`: it replaces the payload, so it need
/// not repeat them. `text`: the document's, which may stand for the chunk's content.
result<void> check_members_kept(std::string_view id, std::string_view chunk, std::string_view edited, bool may_omit,
                                std::string_view text = {});

/// The payload without `document_source`. None unless it is a chunk that has one.
std::optional<std::string> without_source(std::string_view id, std::string_view payload);

/// The chunk's payload, in whose lists only those values remain that `metadata` has there too. None if a list would
/// lose them all: a filter may take an empty one for "no restriction".
std::optional<std::string> with_narrowed_lists(std::string_view chunk, std::string_view metadata);

}  // namespace waggle::documents
