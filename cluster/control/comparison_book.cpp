#include "cluster/control/comparison_book.hpp"

#include <charconv>

#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
std::optional<comparison> read_comparison(std::string_view text) {
  json_parser parser;
  const auto root = parser.parse(text);
  comparison done;
  if (!root || !(*root)["at_ms"].get_int64(done.at_ms) || !read_nodes((*root)["differ"], done.differ)) return std::nullopt;
  return done;
}
}  // namespace

put_record_op put_comparison(group_id group, const comparison& done) {
  std::string text;
  json_writer w(text);
  w.begin_object().member("at_ms", done.at_ms);
  write_nodes(w, "differ", done.differ);
  w.end_object();
  return {std::string(comparisons_space), std::to_string(group.value), std::move(text), std::nullopt};
}

void comparison_book::take(const std::vector<record_change>& changes) {
  const std::lock_guard guard(lock_);
  for (const auto& change : changes) {
    if (change.space != comparisons_space || !change.value) continue;
    std::uint32_t number = 0;
    std::from_chars(change.key.data(), change.key.data() + change.key.size(), number);
    if (auto done = read_comparison(*change.value))
      done_[group_id(number)] = std::move(*done);
    else
      log_event(log_level::error, "cluster", "a record of a comparison can't be read", {{"shard", change.key}});
  }
}

std::optional<comparison> comparison_book::find(group_id group) const {
  const std::lock_guard guard(lock_);
  const auto it = done_.find(group);
  return it == done_.end() ? std::nullopt : std::optional(it->second);
}

}  // namespace waggle
