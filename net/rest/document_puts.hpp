#pragma once
// What the routes for documents share with those for files. Pure; any thread.
#include "actors/documents/documents.hpp"
#include "base/text_out.hpp"

namespace waggle::rest {

inline constexpr std::size_t document_source_bytes_max = 4096;

/// `field` names the id in errors.
result<void> check_document_id(const std::string& id, std::string_view field = "id");
/// The members of a `DocumentPut`.
void write_put(json_writer& w, const std::string& id, const documents::put_outcome& done);

}  // namespace waggle::rest
