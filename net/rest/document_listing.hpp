#pragma once
// `GET /collections/{name}/documents`: selects, orders and writes a page. The handler's executor.
#include "actors/documents/documents.hpp"
#include "base/text_out.hpp"
#include "net/rest/document_routes.hpp"

namespace waggle::rest {

answer list_documents(document_context& c);
/// The members that a listing and a read of one document share.
void write_summary(json_writer& w, const documents::document_summary& one);

}  // namespace waggle::rest
