#pragma once
// Which texts of an import's records a search by words will find. Pure; any thread.
#include <deque>
#include <string>
#include <vector>

#include "tools/wagglectl/import/source_chain.hpp"

namespace waggle::ctl {

/// For a new collection: the evident texts that the node can read in the first records, and `content`. Or none.
weighted_fields guess_text_fields(const source_layout& layout, const std::deque<source_event>& first);
/// Whether records will have a text in `content`, in a collection with these text fields.
bool fills_content(const source_layout& layout, const weighted_fields& searched);
/// Puts into the layout which texts these fields find, or else how to choose one.
void describe_searched_texts(const weighted_fields& searched, source_layout& layout);
/// Warns of each named text field in which none of the first records has a text.
void check_named_texts(const source_layout& layout, const std::deque<source_event>& first,
                       std::vector<std::string>& warnings);

}  // namespace waggle::ctl
