#pragma once
// The records of all nodes as one list, newest first: each node gives a page of its own, and these are merged. Pure; any thread.
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/audit/audit_reader.hpp"

namespace waggle {

/// What one node has found for one answer.
struct audit_page {
  std::vector<audit_found> entries;
  audit_position next;  ///< reading goes on there
  bool more = false;    ///< something may be left
};

/// Where reading goes on, by node. None: nothing is left there. A node that is not named begins at its newest record.
using audit_places = std::map<std::uint64_t, std::optional<audit_position>>;

struct merged_audit {
  std::vector<std::string> entries;
  audit_places next;
  bool more = false;
};
/// At most `most` entries. Behind a page that ends too early nothing is taken from the others: it may go on with newer ones.
merged_audit merge_audit_pages(const std::map<std::uint64_t, audit_page>& pages, std::size_t most);

/// For a client to hold, which it tells nothing: how much others did is none of its business. Made and read by one process only, for one
/// reader; nothing for a text that was not.
std::string seal_places(const audit_places& places, std::string_view reader, std::string_view key);
std::optional<audit_places> unseal_places(std::string_view text, std::string_view reader, std::string_view key);

/// What one node asks another for.
struct audit_question {
  audit_query query;
  audit_position from;
  std::size_t most = 0;
};
std::string write_audit_question(const audit_question& question);
std::optional<audit_question> read_audit_question(std::string_view bytes);
std::string write_audit_page(const audit_page& page);
std::optional<audit_page> read_audit_page(std::string_view bytes);

}  // namespace waggle
