#pragma once
// Finds the documents among ids, and changes them by a read-modify-write. Functions that take a reader read the disk:
// call them through `database::read_disk`.
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "actors/operations/context.hpp"
#include "actors/versions/stored_document.hpp"

namespace waggle::ops {

/// Reads each of `ids` that is some point's `parent_id`, once. Each other id costs one key look-up.
result<void> visit_parents(const collection_reader& reader, std::span<const std::string> ids,
                           const std::function<void(const documents::stored_document&)>& visit);
/// The documents with a pending or failed version that `ids` name, or whose chunks they name.
result<std::vector<std::string>> unpublished_among(const collection_reader& reader, std::span<const std::string> ids);

failure document_is_pending(const std::string& id, const std::string& refused);
/// For a write that reaches only what searches see, and that publishing would undo.
result<void> check_none_pending(const collection_reader& reader, std::span<const std::string> ids,
                                const std::string& refused);

/// Runs where the disk is read, and again after a lost race. Each operation has one item.
using document_planner = std::function<result<std::vector<operation>>(const documents::stored_document&)>;
/// The operations of one document share a log entry, which has no request id.
reply<void> rewrite_documents(context& c, const std::string& collection, std::vector<std::string> ids,
                              const document_planner& plan);
/// After a request's entries without its id, so that a retry finds an outcome. CONFLICT if another request has that id.
reply<void> record_request(context& c, const std::string& collection);

}  // namespace waggle::ops
