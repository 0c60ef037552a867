#include "storage/payload/selection.hpp"

#include "base/work_limit.hpp"
#include "storage/payload/column_store.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {
namespace {

// Parsing one payload costs about as much as a wide condition does for this many rows of the segment.
constexpr std::uint32_t indexed_rows_per_parse = 16'384;
// Each splits all distinct values again. Further ones use the column of words, which splits them once.
constexpr std::size_t word_tests_on_values_max = 8;
// `min_should` keeps a set for each count up to this.
constexpr std::uint64_t counted_matches_max = 8;
constexpr std::size_t ids_per_check = 256;

bool is_lookup(const filter_condition& condition) {
  if (const auto* value = std::get_if<value_condition>(&condition))
    return std::holds_alternative<is_one_of>(value->test);
  if (const auto* group = std::get_if<group_condition>(&condition)) return is_single_lookup(*group->clauses);
  return std::holds_alternative<id_condition>(condition);
}

bool is_single_must(const filter_clauses& clauses) {
  return clauses.must.size() == 1 && clauses.must_not.empty() && clauses.should.empty() && clauses.min_count == 0;
}

/// How the JSON of the strings begins that pass a prefix test. Empty for other tests, and if it would need escapes.
std::string json_prefix(const predicate& test) {
  const auto* text = std::get_if<has_text>(&test);
  const auto escaped = [](unsigned char c) { return c < ' ' || c == '"' || c == '\\'; };
  if (text == nullptr || text->how != has_text::mode::prefix || std::ranges::any_of(text->text, escaped)) return {};
  return '"' + text->text;
}

/// Its results say nothing about the rows before `first`.
class column_evaluator {
 public:
  column_evaluator(column_store& columns, std::uint32_t first, std::uint32_t end, collecting missing)
      : columns_(columns), first_(first), end_(end), missing_(missing) {}

  column_matches of(const filter_clauses& clauses) {
    std::optional<column_matches> out;
    // Lookups come first, because a selective one makes the other conditions unnecessary.
    for (const bool lookups : {true, false})
      for (const auto& condition : clauses.must)
        if (is_lookup(condition) == lookups) narrow(out, [&] { return of(condition); });
    if (!clauses.should.empty()) narrow(out, [&] { return at_least(1, clauses.should); });
    if (clauses.min_count != 0) narrow(out, [&] { return at_least(clauses.min_count, clauses.min_should); });
    for (const auto& condition : clauses.must_not) narrow(out, [&] { return negated(of(condition)); });
    return out ? std::move(*out) : column_matches{row_collector::all(end_)};
  }

  column_matches operator()(const group_condition& c) { return of(*c.clauses); }
  column_matches operator()(const value_condition& c) { return with_value(c.path, c.test); }
  column_matches operator()(const count_condition& c) {
    return with_count(c.path, {c.range.gt, c.range.gte, c.range.lt, c.range.lte});
  }
  column_matches operator()(const empty_condition& c) {
    auto filled = with_count(c.path, {0, {}, {}, {}});
    return c.wanted ? negated(std::move(filled)) : std::move(filled);
  }
  column_matches operator()(const null_condition& c) {
    auto nulls = from_blocks(read({column_kind::shapes, c.path}), [&](const value_column& shapes, column_matches& out) {
      shapes.select_text(shape_null, out.rows);
      shapes.select_text(shape_null_in_array, out.rows);
      return true;
    });
    return c.wanted ? std::move(nulls) : negated(std::move(nulls));
  }
  /// The columns do not tell whether one element satisfies several conditions.
  column_matches operator()(const element_condition& c) {
    std::optional<column_matches> out;
    for (const auto& condition : c.clauses->must)
      if (const auto* value = std::get_if<value_condition>(&condition)) {
        work_limit::check();
        narrow(out, [&] { return with_value(c.path.followed_by(value->path), value->test); });
        out->exact &= is_single_must(*c.clauses) && !std::holds_alternative<has_words>(value->test);
      }
    return out ? std::move(*out) : unknown();
  }
  column_matches operator()(const id_condition& c) {
    if (!columns_.source().id) return unknown();
    std::size_t steps = 0;
    auto similar = from_blocks(read({column_kind::id_buckets}), [&](const value_column& buckets, column_matches& out) {
      for (const auto& id : c.ids) {
        if (++steps % ids_per_check == 0) work_limit::check();
        buckets.select_text(id_bucket(id), out.rows);
      }
      return true;
    });
    if (!similar.exact) return similar;
    const selected_rows candidates(std::move(similar.rows), false);
    count_rows_read(candidates.count);
    column_matches out{row_collector(end_)};
    candidates.for_each([&](std::uint32_t row) {
      if (++steps % ids_per_check == 0) work_limit::check();
      const auto id = columns_.source().id(row);
      const auto uuid = c.any_uuid_spelling ? canonical_uuid(id) : std::nullopt;
      if (std::binary_search(c.ids.begin(), c.ids.end(), uuid ? std::string_view(*uuid) : id, std::less<>()))
        out.rows.add(std::span(&row, 1));
    });
    return out;
  }
  column_matches operator()(const slice_condition&) const { return unknown(); }
  column_matches operator()(const vector_condition&) const { return unknown(); }

 private:
  column_matches of(const filter_condition& condition) {
    work_limit::check();
    return std::visit(*this, condition);
  }
  column_matches unknown() const { return {row_collector::all(end_), false}; }
  column_matches negated(column_matches refused) const {
    column_matches out{row_collector::all(end_), refused.exact};
    if (refused.exact) out.rows.remove(std::move(refused.rows));
    return out;
  }

  template <class Evaluate>
  void narrow(std::optional<column_matches>& out, const Evaluate& evaluate) const {
    if (!out) {
      out = evaluate();
    } else if (out->rows.size_bound() <= end_ / indexed_rows_per_parse) {
      out->exact = out->rows.size_bound() == 0;
    } else {
      auto next = evaluate();
      out->exact &= next.exact;
      out->rows.retain(std::move(next.rows));
    }
  }

  column_matches at_least(std::uint64_t count, const std::vector<filter_condition>& conditions) {
    // more_than[n] has the rows that satisfy more than n conditions so far.
    std::vector<row_collector> more_than(std::min(count, counted_matches_max), row_collector(end_));
    bool exact = count <= counted_matches_max;
    for (const auto& condition : conditions) {
      const auto one = of(condition);
      exact &= one.exact;
      for (auto n = more_than.size() - 1; n > 0; --n) {
        auto promoted = one.rows;
        promoted.retain(more_than[n - 1]);
        more_than[n].add(promoted);
      }
      more_than.front().add(one.rows);
    }
    return {std::move(more_than.back()), exact};
  }

  column_matches with_value(const payload_path& path, const predicate& test) {
    const auto* words = std::get_if<has_words>(&test);
    if (words == nullptr) return by_values(path, test);
    const column_key key{column_kind::values, path, words->tokens};
    const auto saved = words->how == has_words::mode::except
                           ? nullptr
                           : columns_.excerpt(key, end_, words->words, words->tokens.matches_prefixes());
    if (!saved && !words->across_values && ++word_tests_ <= word_tests_on_values_max && !columns_.has_blocks(key))
      if (auto found = by_values(path, test); found.exact) return found;
    return from_blocks(saved ? saved : read(key), [&](const value_column& column, column_matches& out) {
      out.exact &= column.select_words(*words, out.rows);
      return true;
    });
  }

  column_matches by_values(const payload_path& path, const predicate& test) {
    const auto prefix = json_prefix(test);
    const auto text_max =
        value_column::is_looked_up(test) || !prefix.empty() ? column_store::any_text : value_column::asked_text_max;
    const auto* listed = columns_.has_saved() ? std::get_if<is_one_of>(&test) : nullptr;
    const auto saved = listed != nullptr && listed->set.whole_floats().empty()
                           ? columns_.excerpt({column_kind::values, path}, end_, listed->set.texts(), false)
                           : nullptr;
    return from_blocks(saved ? saved : read({column_kind::values, path}, text_max),
                       [&](const value_column& column, column_matches& out) {
                         if (prefix.empty()) return column.can_tell(test) && column.select(test, out.rows);
                         column.select_text(prefix, out.rows, true);
                         return true;
                       });
  }

  column_matches with_count(const payload_path& path, const bounds<long double>& range) {
    return from_blocks(read({column_kind::shapes, path}), [&](const value_column& shapes, column_matches& out) {
      return shapes.select(in_number_range{range}, out.rows);
    });
  }

  column_blocks read(const column_key& key, std::size_t text_max = column_store::any_text) {
    return columns_.read(key, end_, missing_, text_max);
  }

  /// `select(column, out)` adds a block's rows, or returns false if it cannot tell.
  template <class Select>
  column_matches from_blocks(const column_blocks& blocks, const Select& select) const {
    if (!blocks) return unknown();
    column_matches out{row_collector(blocks->back().end)};
    for (const auto& block : *blocks)
      if (block.end > first_ && block.first < end_ && !select(*block.values, out)) return unknown();
    out.rows.resize(end_);
    return out;
  }

  column_store& columns_;
  const std::uint32_t first_, end_;
  const collecting missing_;
  std::size_t word_tests_ = 0;
};

}  // namespace

column_matches select_by_columns(column_store& columns, const filter_clauses& clauses, std::uint32_t first,
                                 std::uint32_t end, collecting missing) {
  auto found = column_evaluator(columns, first, end, missing).of(clauses);
  if (first != 0) {
    auto earlier = row_collector::all(first);
    earlier.resize(end);
    found.rows.remove(std::move(earlier));
  }
  return found;
}

bool is_single_lookup(const filter_clauses& clauses) {
  return is_single_must(clauses) && is_lookup(clauses.must.front());
}

}  // namespace waggle
