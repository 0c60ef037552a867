#include "storage/shard/facets.hpp"

#include <map>

#include "storage/payload/column_cache.hpp"
#include "storage/payload/uuid.hpp"
#include "storage/payload/value_text.hpp"
#include "storage/shard/candidate_rows.hpp"
#include "storage/text/row_set.hpp"

namespace waggle {
namespace {

constexpr std::size_t facet_values_per_check = 1024;
/// Ascending by bytes.
using facet_list = std::vector<facet_count>;

enum class facet_type : std::uint8_t { string, negative, natural, boolean, other };

facet_type facet_type_of(std::string_view json) {
  if (json.starts_with('"')) return facet_type::string;
  if (json == "true" || json == "false") return facet_type::boolean;
  const bool negative = json.starts_with('-');
  if (!std::ranges::all_of(json.substr(negative ? 1 : 0), [](char c) { return c >= '0' && c <= '9'; }))
    return facet_type::other;
  return negative ? facet_type::negative : facet_type::natural;
}

/// How an index of this type lists the value: `json` itself, another spelling in `buffer`, or "" if not at all.
std::string_view facet_spelling(std::string_view json, index_type index, std::string& buffer) {
  const auto type = facet_type_of(json);
  if (index == index_type::keyword) return type == facet_type::string ? json : "";
  if (index == index_type::boolean) return type == facet_type::boolean ? json : "";
  if (index == index_type::uuid) {
    if (type != facet_type::string) return {};
    const auto text = json.substr(1, json.size() - 2);
    const auto uuid = canonical_uuid(text);
    if (!uuid || *uuid == text) return uuid ? json : "";
    return buffer = '"' + *uuid + '"';
  }
  if (index != index_type::integer) return type == facet_type::other ? "" : json;
  if (type == facet_type::natural || type == facet_type::negative) return json;
  const auto whole = value_text::whole_number_in(json);
  if (!whole) return {};
  return buffer = std::to_string(static_cast<std::int64_t>(*whole));
}

/// Counts values that have no ordinals, or several.
struct facet_tally {
  std::uint64_t points = 0;
  std::uint32_t last_row = 0;
  void count_once(std::uint32_t row) {
    if (points == 0 || last_row != row) *this = {points + 1, row};
  }
};
using facet_tallies = std::map<std::string, facet_tally>;

/// Valid until `parser` is used again.
std::string_view unquoted(std::string_view json, json_parser& parser) {
  if (json.find('\\') == std::string_view::npos) return json.substr(1, json.size() - 2);
  const auto value = parser.parse(json);
  return value ? value->as_string() : json;
}

facet_list merge_facets(const facet_list& a, const facet_list& b) {
  facet_list sum;
  sum.reserve(a.size() + b.size());
  auto left = a.begin(), right = b.begin();
  while (left != a.end() && right != b.end()) {
    const auto order = left->value.compare(right->value);
    sum.push_back(order <= 0 ? *left++ : *right++);
    if (order == 0) sum.back().points += right++->points;
    if (sum.size() % facet_values_per_check == 0) work_limit::check();
  }
  sum.insert(sum.end(), left, a.end());
  sum.insert(sum.end(), right, b.end());
  return sum;
}

class facet_counter {
 public:
  facet_counter(const payload_path& key, const filter& accept, index_type type)
      : key_(key), type_(type), accepts_(&accept, evaluations_) {}

  void add(const searched_part& part) {
    work_limit::check();
    const auto blocks = part.rows().values().columns(key_, static_cast<std::uint32_t>(part.count()), collecting::all);
    if (!blocks) return add_payloads(part);
    owners_.push_back(blocks);
    const bool all_match =
        accepts_.accepts_all() || (part.selected && part.selected->exact && part.selected->count == part.count());
    column_cache::dead_bits dead;
    if (all_match && part.live() != part.count()) {
      const auto rows = part.rows().dead_rows(part.count(), part.live(), part.as_of);
      dead = {rows, rows->words()};
    }
    for (const auto& block : *blocks) {
      const auto& column = *block.values;
      if (column.values() == 0 || block.first >= part.count()) continue;
      if (all_match && block.end <= part.count())
        add_block(part, block, listed(column, *column.cache().live_counts(column, dead)));
      else
        add_block(part, block, matches(part, block));
    }
  }

  /// Merges the shortest lists first, so that a long one is copied few times.
  facet_counts take() {
    while (lists_.size() > 1) {
      const auto a = lists_.extract(lists_.begin());
      const auto b = lists_.extract(lists_.begin());
      add_list(merge_facets(a.mapped(), b.mapped()));
    }
    return {lists_.empty() ? facet_list() : std::move(lists_.begin()->second), std::move(owners_)};
  }

 private:
  void add_list(facet_list list) {
    if (const auto size = list.size(); size != 0) lists_.emplace(size, std::move(list));
  }

  void add_tallies(facet_tallies counted) {
    const auto tallies = std::make_shared<const facet_tallies>(std::move(counted));
    facet_list list;
    for (const auto& [value, seen] : *tallies) list.push_back({value, seen.points});
    owners_.push_back(tallies);
    add_list(std::move(list));
  }

  /// `stored` counts the block's values as the payloads spell them.
  void add_block(const searched_part& part, const column_block& block, facet_list stored) {
    facet_tallies respelled;
    bool merges = false;
    std::size_t kept = 0, seen = 0;
    for (const auto& one : stored) {
      if (++seen % facet_values_per_check == 0) work_limit::check();
      const auto value = facet_spelling(one.value, type_, buffer_);
      if (value.data() == one.value.data()) {
        stored[kept++] = one;
      } else if (!value.empty()) {
        auto& sum = respelled[std::string(value)].points;
        merges |= sum != 0;
        sum += one.points;
      }
    }
    stored.resize(kept);
    merges = merges || std::ranges::any_of(respelled, [&](const auto& one) {
               return std::ranges::binary_search(stored, std::string_view(one.first), {}, &facet_count::value);
             });
    if (merges && !block.values->cache().by_row(*block.values).single_valued()) return add_by_row(part, block);
    add_list(std::move(stored));
    if (!respelled.empty()) add_tallies(std::move(respelled));
  }

  /// For a block in which one row may have several spellings of a value.
  void add_by_row(const searched_part& part, const column_block& block) {
    facet_tallies tallies;
    const auto& by_row = block.values->cache().by_row(*block.values);
    candidate_rows(part).for_each(block.first, block.end, [&](std::uint32_t row) {
      work_limit::check();
      if (!accepts_(part, row)) return;
      for (const auto ordinal : by_row.of(row)) tally(tallies, block.values->text(ordinal), row);
    });
    add_tallies(std::move(tallies));
  }

  void tally(facet_tallies& tallies, std::string_view json, std::uint32_t row) {
    if (const auto value = facet_spelling(json, type_, buffer_); !value.empty())
      tallies[std::string(value)].count_once(row);
  }

  static facet_list listed(const value_column& column, const std::vector<std::uint32_t>& counts) {
    facet_list list;
    list.reserve(counts.size());
    for (std::uint32_t ordinal = 0; ordinal < counts.size(); ++ordinal) {
      if (ordinal % facet_values_per_check == 0) work_limit::check();
      if (counts[ordinal] != 0) list.push_back({column.text(ordinal), counts[ordinal]});
    }
    return list;
  }

  facet_list matches(const searched_part& part, const column_block& block) {
    // With so many values per match, a counter for each value costs more than a tree of those that occur.
    constexpr std::size_t sparse_ratio = 64;
    const auto& column = *block.values;
    const auto& by_row = column.cache().by_row(column);
    const bool exact = part.selected && part.selected->exact;
    const auto count_into = [&](auto& counts) {
      candidate_rows(part).for_each(block.first, block.end, [&](std::uint32_t row) {
        const auto ordinals = by_row.of(row);
        if (ordinals.empty() || (!exact && !accepts_(part, row))) return;
        for (const auto ordinal : ordinals) ++counts[ordinal];
      });
    };
    if (part.selected && part.selected->count * sparse_ratio < column.values()) {
      std::map<std::uint32_t, std::uint32_t> counts;
      count_into(counts);
      facet_list list;
      for (const auto& [ordinal, points] : counts) list.push_back({column.text(ordinal), points});
      return list;
    }
    std::vector<std::uint32_t> counts(column.values());
    count_into(counts);
    return listed(column, counts);
  }

  /// For a segment that has no index of the key.
  void add_payloads(const searched_part& part) {
    facet_tallies tallies;
    json_parser parser;
    candidate_rows(part).for_each(0, part.count(), [&](std::uint32_t row) {
      work_limit::check();
      const auto fields = part.rows().partial_row(row, row_parts::payload);
      const auto payload = fields.payload;
      if (payload.empty() || !accepts_(part, row)) return;
      count_payloads_parsed(1);
      const auto count = [&](const json_value& value) {
        if (!value.is_object() && !value.is_array()) tally(tallies, value.to_text(), row);
        return false;
      };
      if (const auto root = parser.parse(payload))
        key_.any(*root, [&](const json_value& value) { return any_element(value, count); });
    });
    add_tallies(std::move(tallies));
  }

  const payload_path& key_;
  const index_type type_;
  std::string buffer_;
  std::uint64_t evaluations_ = 0;
  row_acceptor accepts_;
  std::multimap<std::size_t, facet_list> lists_;  ///< by length
  std::vector<std::shared_ptr<const void>> owners_;
};

}  // namespace

facet_counts count_facet(shard_view::views shards, const payload_path& key, const filter& accept, index_type type) {
  facet_counter counter(key, accept, type);
  for (const auto& part : matching_parts(shards, accept)) counter.add(part);
  return counter.take();
}

std::vector<facet_count> most_frequent(std::span<const facet_count> values, std::size_t limit) {
  json_parser left_parser, right_parser;
  std::size_t compared = 0;
  const auto precedes = [&](const facet_count& a, const facet_count& b) {
    if (++compared % facet_values_per_check == 0) work_limit::check();
    if (a.points != b.points) return a.points > b.points;
    const auto type = facet_type_of(a.value), other_type = facet_type_of(b.value);
    if (type != other_type) return type < other_type;
    if (type == facet_type::string) return unquoted(a.value, left_parser) < unquoted(b.value, right_parser);
    if (type == facet_type::boolean) return a.value < b.value;
    const std::pair left(a.value.size(), a.value), right(b.value.size(), b.value);
    return type == facet_type::negative ? right < left : left < right;
  };
  std::vector<facet_count> first(std::min(limit, values.size()));
  std::partial_sort_copy(values.begin(), values.end(), first.begin(), first.end(), precedes);
  return first;
}

}  // namespace waggle
