#include "storage/shard/ordered_rows.hpp"

#include <limits>
#include <set>
#include <tuple>

#include "storage/payload/column_cache.hpp"
#include "storage/payload/order_key.hpp"
#include "storage/shard/candidate_rows.hpp"
#include "storage/shard/row_gatherer.hpp"

namespace waggle {
namespace {

// A value with more candidates has its rows sorted by id.
constexpr std::size_t unsorted_ties_max = 32;
// How many of them are sorted at first, and the factor by which a page that needs more extends that.
constexpr std::size_t sorted_ties_min = 256, sorted_ties_growth = 16;
// A cursor that has skipped so many rows lets the others go on, which may fill the page.
constexpr std::uint32_t skipped_rows_max = 256;
// Looking up the value of one match costs about as much as skipping so many rows.
constexpr std::size_t skips_per_lookup = 16;
constexpr std::size_t ordered_rows_per_check = 1024;

id_place tie_breaker(const row_run& run, std::uint32_t row) {
  const auto fields = run.keys(row);
  return {fields.id, fields.integer_id};
}

/// The `limit` of these rows that have the least ids, ascending. Takes linear time and memory by `limit`.
column_cache::numbers least_ids(const row_run& run, std::span<const std::uint32_t> rows, std::size_t limit) {
  using keyed_row = std::pair<id_place, std::uint32_t>;
  std::size_t compared = 0;
  const auto less = [&](const keyed_row& a, const keyed_row& b) {
    if (++compared % ordered_rows_per_check == 0) work_limit::check();
    return a < b;
  };
  std::vector<keyed_row> heap;
  heap.reserve(std::min(rows.size(), limit));
  for (const auto row : rows) {
    const keyed_row one{tie_breaker(run, row), row};
    if (heap.size() == limit) {
      if (!less(one, heap.front())) continue;
      std::pop_heap(heap.begin(), heap.end(), less);
      heap.pop_back();
    }
    heap.push_back(one);
    std::push_heap(heap.begin(), heap.end(), less);
  }
  std::sort_heap(heap.begin(), heap.end(), less);
  count_rows_read(rows.size());
  auto sorted = std::make_shared<std::vector<std::uint32_t>>(heap.size());
  std::ranges::transform(heap, sorted->begin(), &keyed_row::second);
  return sorted;
}

struct ordered_part {
  candidate_rows candidates;
  std::shared_ptr<const std::vector<column_block>> blocks;
  /// By row, from the first use on. They keep the filter from running once per element of an array.
  std::vector<bool> accepted = {}, rejected = {};
};

/// The best entries so far. A rank is a value, negated if the order descends, so the least rank is the best.
class ordered_page {
 public:
  explicit ordered_page(const order_query& query) : query_(query), accepts_(&query.accept, evaluations_) {}

  long double rank_of(long double value) const { return query_.descending ? -value : value; }
  /// A tie with the worst may still win by its id.
  bool wants(long double rank) const {
    return (!query_.start_from || rank >= rank_of(*query_.start_from)) && (!full() || rank <= entries_.rbegin()->rank);
  }

  /// A candidate's best rank must come first; repeats do no harm. False: it is behind the end of the page.
  bool offer(ordered_part& from, std::uint32_t row, long double rank) {
    const auto& part = from.candidates.part();
    const entry one{rank, tie_breaker(part.rows(), row), &part, row};
    if (full() && *entries_.rbegin() < one) return false;
    if (!admit(from, row)) return true;
    entries_.insert(one);
    if (entries_.size() > query_.limit) entries_.erase(std::prev(entries_.end()));
    return true;
  }

  std::vector<ordered_row> rows() const {
    std::vector<ordered_row> out;
    out.reserve(entries_.size());
    row_gatherer found;
    for (const auto& one : entries_)
      out.push_back({{one.part->part->rows, found.read(one.part->rows(), one.row)}, rank_of(one.rank)});
    return out;
  }

 private:
  struct entry {
    long double rank;
    id_place id;
    const searched_part* part;
    std::uint32_t row;
    bool operator<(const entry& other) const {
      return rank != other.rank ? rank < other.rank : std::tie(id, part) < std::tie(other.id, other.part);
    }
  };

  bool full() const { return entries_.size() == query_.limit; }

  bool admit(ordered_part& from, std::uint32_t row) const {
    const auto& part = from.candidates.part();
    if (query_.every_value && (accepts_.accepts_all() || (part.selected && part.selected->exact))) return true;
    if (!from.accepted.empty() && from.accepted[row]) return query_.every_value;
    if (!from.rejected.empty() && from.rejected[row]) return false;
    const bool matches = accepts_(part, row);
    auto& marks = matches ? from.accepted : from.rejected;
    if (marks.empty()) marks.assign(part.count(), false);
    marks[row] = true;
    return matches;
  }

  const order_query& query_;
  std::uint64_t evaluations_ = 0;
  row_acceptor accepts_;
  std::set<entry> entries_;
};

/// Merges the sorted values of all columns. A column whose matches are few or far is read by row instead.
class order_merge {
 public:
  order_merge(shard_view::views shards, const order_query& query)
      : query_(query), searched_(matching_parts(shards, query.accept)), page_(query) {}

  std::vector<ordered_row> run() {
    parts_.reserve(searched_.size());
    for (const auto& one : searched_) {
      work_limit::check();
      auto blocks = one.rows().values().columns(query_.key, static_cast<std::uint32_t>(one.count()), collecting::all);
      auto& part = parts_.emplace_back(ordered_part{candidate_rows(one), std::move(blocks)});
      if (!part.blocks) {
        scan_payloads(part);
        continue;
      }
      for (const auto& block : *part.blocks) open(part, block);
    }
    while (!cursors_.empty() && page_.wants(cursors_.front().rank)) {
      std::pop_heap(cursors_.begin(), cursors_.end());
      auto next = cursors_.back();
      cursors_.pop_back();
      advance(next);
    }
    count_rows_read(read_);
    return page_.rows();
  }

 private:
  struct cursor {
    ordered_part* part;
    const column_block* block;
    const value_column::sorted_range* sorted;
    std::uint32_t first, end;  ///< the places in `sorted` that are left
    std::size_t budget;        ///< rows that it may still read
    long double rank = 0;      ///< of the head
    bool operator<(const cursor& other) const { return other.rank < rank; }
  };

  std::uint32_t head(const cursor& c) const { return query_.descending ? c.end - 1 : c.first; }

  void open(ordered_part& part, const column_block& block) {
    const auto& column = *block.values;
    const auto& selected = part.candidates.part().selected;
    // In microseconds a leap second overlaps the next one, so the column's order is not that of the keys.
    if (column.has_leap_second() || (selected && selected->is_list())) return scan_column(part, block);
    const auto budget = selected ? selected->count * skips_per_lookup : std::numeric_limits<std::size_t>::max();
    for (const auto* sorted : {&column.numbers(), &column.times()}) {
      const bool of_its_type = (sorted == &column.times()) == (query_.type == index_type::datetime);
      if (sorted->values.empty() || (query_.type != index_type::none && !of_its_type)) continue;
      cursor c{&part, &block, sorted, 0, static_cast<std::uint32_t>(sorted->values.size()), budget};
      if (query_.start_from) seek(c, *query_.start_from);
      narrow_to_filter(c);
      push(c);
    }
  }

  void seek(cursor& c, long double start) const {
    const auto split = std::ranges::partition_point(c.sorted->values, [&](std::uint32_t ordinal) {
      const auto key = *c.block->values->order_key_of(ordinal);
      return query_.descending ? key <= start : key < start;
    });
    (query_.descending ? c.end : c.first) = static_cast<std::uint32_t>(split - c.sorted->values.begin());
  }

  /// A required range of the same key bounds the cursor, unless a row can match by one value and sort by another.
  void narrow_to_filter(cursor& c) const {
    if (query_.accept.matches_all()) return;
    const auto& column = *c.block->values;
    for (const auto& one : query_.accept.clauses()->must) {
      const auto* condition = std::get_if<value_condition>(&one);
      if (condition == nullptr || condition->path != query_.key) continue;
      const auto places = column.places_within(*c.sorted, condition->test);
      if (!places || !column.cache().by_row(column).single_valued()) continue;
      c.first = std::max(c.first, places->first);
      c.end = std::min(c.end, places->second);
    }
  }

  void push(cursor c) {
    if (c.first >= c.end) return;
    c.rank = page_.rank_of(*c.block->values->order_key_of(c.sorted->values[head(c)]));
    cursors_.push_back(c);
    std::push_heap(cursors_.begin(), cursors_.end());
  }

  bool is_candidate(cursor& c, std::uint32_t row) {
    if (++read_ % ordered_rows_per_check == 0) work_limit::check();
    if (c.budget != 0) --c.budget;
    return c.part->candidates.has(row);
  }

  void advance(cursor& c) {
    if (query_.type != index_type::integer || c.block->values->order_key_of(c.sorted->values[head(c)], query_.type))
      offer_head(c);
    if (c.budget == 0) return scan_column(*c.part, *c.block);
    query_.descending ? --c.end : ++c.first;
    if (c.first == c.end) return;
    skip_to_candidate(c);
    push(c);
  }

  void skip_to_candidate(cursor& c) {
    const auto rows = c.sorted->rows.all();
    const auto begin = c.sorted->rows_before(c.first), end = c.sorted->rows_before(c.end);
    auto at = query_.descending ? end - 1 : begin;
    for (auto left = std::min(end - begin - 1, skipped_rows_max); left != 0 && !is_candidate(c, rows[at]); --left)
      query_.descending ? --at : ++at;
    while (query_.descending && c.sorted->rows_before(c.end - 1) > at) --c.end;
    while (!query_.descending && c.sorted->row_ends[c.first] <= at) ++c.first;
  }

  /// Leaves the value unfinished if the budget runs out.
  void offer_head(cursor& c) {
    const auto rows = c.sorted->rows_at(head(c));
    ties_.clear();
    for (const auto row : rows) {
      if (c.budget == 0) return;
      if (is_candidate(c, row)) ties_.push_back(row);
      if (ties_.size() > unsorted_ties_max) return offer_by_id(c, rows);
    }
    for (const auto row : ties_) page_.offer(*c.part, row, c.rank);
  }

  void offer_by_id(cursor& c, std::span<const std::uint32_t> rows) {
    auto& cache = c.block->values->cache();
    const auto ordinal = c.sorted->values[head(c)];
    auto sorted = cache.ties(ordinal);
    for (std::size_t at = 0; at < rows.size() && c.budget != 0; ++at) {
      if (!sorted || at == sorted->size()) {
        sorted = least_ids(c.part->candidates.part().rows(), rows, std::max(sorted_ties_min, at * sorted_ties_growth));
        cache.keep_ties(ordinal, sorted);
      }
      if (const auto row = (*sorted)[at]; is_candidate(c, row) && !page_.offer(*c.part, row, c.rank)) return;
    }
  }

  void scan_column(ordered_part& part, const column_block& block) {
    const auto& column = *block.values;
    const auto& by_row = column.cache().by_row(column);
    scan(part, block.first, block.end, [&](std::uint32_t row, const auto& add) {
      for (const auto ordinal : by_row.of(row))
        if (const auto key = column.order_key_of(ordinal, query_.type)) add(*key);
    });
  }

  /// For a segment that has no index of the key.
  void scan_payloads(ordered_part& part) {
    const auto& searched = part.candidates.part();
    json_parser parser;
    scan(part, 0, searched.count(), [&](std::uint32_t row, const auto& add) {
      work_limit::check();
      const auto fields = searched.rows().partial_row(row, row_parts::payload);
      const auto payload = fields.payload;
      if (payload.empty()) return;
      count_payloads_parsed(1);
      if (const auto root = parser.parse(payload))
        for (const auto key : order_keys(*root, query_.key, query_.type)) add(key);
    });
  }

  /// Offers batches best first, so that rows which arrive worst first do not all pass through the page.
  template <class KeysOfRow>
  void scan(ordered_part& part, std::size_t first, std::size_t end, KeysOfRow keys_of) {
    std::vector<std::pair<long double, std::uint32_t>> batch;
    const auto flush = [&] {
      std::make_heap(batch.begin(), batch.end(), std::greater<>());
      for (; !batch.empty() && page_.wants(batch.front().first); batch.pop_back()) {
        page_.offer(part, batch.front().second, batch.front().first);
        std::pop_heap(batch.begin(), batch.end(), std::greater<>());
      }
      batch.clear();
      work_limit::check();
    };
    part.candidates.for_each(first, end, [&](std::uint32_t row) {
      keys_of(row, [&](long double key) {
        if (const auto rank = page_.rank_of(key); page_.wants(rank)) batch.emplace_back(rank, row);
      });
      if (batch.size() >= ordered_rows_per_check) flush();
    });
    flush();
  }

  const order_query& query_;
  const std::vector<searched_part> searched_;
  std::vector<ordered_part> parts_;  ///< never reallocated: cursors point into it
  ordered_page page_;
  std::vector<cursor> cursors_;  ///< a heap with the best head on top
  std::vector<std::uint32_t> ties_;
  std::size_t read_ = 0;
};

}  // namespace

std::vector<ordered_row> ordered_rows(shard_view::views shards, const order_query& query) {
  if (query.limit == 0) return {};
  return order_merge(shards, query).run();
}

}  // namespace waggle
