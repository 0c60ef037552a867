// Counts, and pages in the order of ids (ADR 0074).
#include <algorithm>

#include "base/checksum.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/shard/id_order.hpp"
#include "storage/shard/match_cache.hpp"
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/row_gatherer.hpp"
#include "storage/shard/scatter.hpp"

namespace waggle {
namespace {

// Reading a row's id costs about as much as passing over this many rows in the id order.
constexpr std::size_t skips_per_id = 16;
constexpr std::size_t listed_rows_per_check = 256;
// A page scans the segments that are still unsorted after this time.
constexpr std::chrono::milliseconds sorting_per_page{1000}, sorting_per_first_page{100};

/// Null if the part has no `match_cache`.
const sealed_run* large_segment(const searched_part& part) {
  return part.count() >= listed_rows_min ? part.rows().as_sealed() : nullptr;
}

std::size_t candidate_count(const searched_part& part) { return part.selected ? part.selected->count : part.count(); }

/// Calls f(row) for the rows that the payload index does not exclude, deleted ones too.
template <class F>
void for_each_candidate(const searched_part& part, const F& f) {
  count_rows_read(candidate_count(part));
  if (part.selected) return part.selected->for_each(f);
  for (std::uint32_t number = 0; number < part.count(); ++number) f(number);
}

/// The parts of some views, and what is known about their rows that match a filter.
class listed_parts {
 public:
  /// `continues`: an earlier page has asked the payload index, and its answer will do even if it is inexact.
  listed_parts(std::span<const shard_view* const> shards, const filter* accept, bool continues,
               collecting missing = collecting::a_share)
      : parts_(parts_of(shards, nullptr)), acceptor_(accept, evaluations_) {
    if (accept == nullptr || accept->matches_all()) return;
    key_ = sha256(accept->text());
    for (auto& part : parts_) {
      const auto* sealed = large_segment(part);
      if (sealed != nullptr) part.selected = sealed->matches().find(key_);
      if (part.selected && (part.selected->exact || continues)) continue;
      part.selected = select_rows(part, *accept, missing);
      if (sealed != nullptr && part.selected) sealed->matches().put(key_, part.selected);
    }
  }

  const std::vector<searched_part>& all() const { return parts_; }
  bool accepts(const searched_part& part, std::uint32_t number) const { return acceptor_(part, number); }

  std::size_t count() const {
    std::size_t total = 0;
    for (const auto& part : parts_) {
      if (acceptor_.accepts_all()) {
        total += part.live();
      } else if (part.selected && part.selected->exact) {
        total += live_selected(part);
      } else if (const auto* sealed = large_segment(part)) {
        total += live_selected({part.part, part.as_of, exact_matches(part, *sealed)});
      } else {
        for_each_candidate(
            part, [&](std::uint32_t number) { total += part.visible(number) && accepts(part, number) ? 1 : 0; });
      }
    }
    return total;
  }

 private:
  match_cache::matches exact_matches(const searched_part& part, const sealed_run& sealed) const {
    row_collector accepted(static_cast<std::uint32_t>(part.count()));
    for_each_candidate(part, [&](std::uint32_t number) {
      if (accepts(part, number)) accepted.add(std::span(&number, 1));
    });
    auto found = std::make_shared<const selected_rows>(std::move(accepted), true);
    sealed.matches().put(key_, found);
    return found;
  }

  std::vector<searched_part> parts_;
  std::uint64_t evaluations_ = 0;
  row_acceptor acceptor_;
  match_cache::key key_{};
};

/// Collects one page. Unsorted parts are scanned first, because what they yield bounds the merge of the sorted ones.
class page_collector {
 public:
  page_collector(std::span<const shard_view* const> shards, const listing_query& query)
      : query_(query), parts_(shards, query.accept, query.from.has_value()) {}

  std::vector<found_row> run() {
    if (query_.limit == 0) return {};
    const auto until = std::chrono::steady_clock::now() + (query_.from ? sorting_per_page : sorting_per_first_page);
    for (const auto& part : parts_.all()) {
      if (part.selected && part.selected->count == 0) continue;
      if (const auto sorted = sorted_rows(part, until); !sorted.empty())
        seek(part, sorted);
      else
        scan_part(part);
    }
    merge();
    std::sort(page_.begin(), page_.end());
    std::vector<found_row> out;
    out.reserve(page_.size());
    row_gatherer rows(query_.vectors);
    for (const auto& one : page_) {
      step();
      out.push_back({one.part->part->rows, rows.read(one.part->rows(), one.number)});
    }
    return out;
  }

 private:
  struct candidate {
    id_place key;
    const searched_part* part;
    std::uint32_t number;
    bool operator<(const candidate& other) const { return key < other.key; }
  };
  struct cursor {
    candidate head;
    std::span<const std::uint32_t> rest;
    bool operator<(const cursor& other) const { return other.head < head; }
  };

  /// Empty if the part is to be scanned.
  std::span<const std::uint32_t> sorted_rows(const searched_part& part, work_limit::time_point until) {
    const auto candidates = candidate_count(part);
    if (candidates < listed_rows_min || candidates <= query_.limit) return {};
    if (candidates * skips_per_id <= query_.limit * part.count() / candidates) return {};
    const auto* sealed = part.rows().as_sealed();
    if (sealed == nullptr)
      return *orders_.emplace_back(part.rows().lists()->by_id.rows(part.rows(), part.count(), query_.by));
    auto& order = sealed->sorted_by(query_.by);
    order.build(until);
    return order.rows();
  }

  /// The id order of a mutable segment may have rows of a later view.
  static bool is_candidate(const searched_part& part, std::uint32_t number) {
    return number < part.count() && (!part.selected || part.selected->has(number)) &&
           (part.live() == part.count() || part.visible(number));
  }

  void scan_part(const searched_part& part) {
    for_each_candidate(part, [&](std::uint32_t number) {
      step();
      if (!part.visible(number)) return;
      const auto one = candidate_at(part, number);
      if (!before_cursor(one) && fits(one)) offer(one);
    });
  }

  void seek(const searched_part& part, std::span<const std::uint32_t> sorted) {
    const auto passed = [&](std::uint32_t number) { return before_cursor(candidate_at(part, number)); };
    const auto first = std::partition_point(sorted.begin(), sorted.end(), passed);
    advance(part, sorted.subspan(static_cast<std::size_t>(first - sorted.begin())));
  }

  /// Skips only a few rows at a time. Otherwise each page would run to the end of a part that has no further match.
  void advance(const searched_part& part, std::span<const std::uint32_t> rest) {
    if (rest.empty()) return;
    const auto last = std::min(rest.size(), listed_rows_per_check) - 1;
    std::size_t at = 0;
    while (at < last && !is_candidate(part, rest[at])) ++at;
    cursors_.push_back({candidate_at(part, rest[at]), rest.subspan(at + 1)});
    std::push_heap(cursors_.begin(), cursors_.end());
  }

  void merge() {
    while (!cursors_.empty() && fits(cursors_.front().head)) {
      step();
      std::pop_heap(cursors_.begin(), cursors_.end());
      const auto next = cursors_.back();
      cursors_.pop_back();
      count_rows_read(1);
      if (is_candidate(*next.head.part, next.head.number)) offer(next.head);
      advance(*next.head.part, next.rest);
    }
  }

  void offer(const candidate& one) {
    if (!parts_.accepts(*one.part, one.number)) return;
    if (page_.size() == query_.limit) {
      std::pop_heap(page_.begin(), page_.end());
      page_.back() = one;
      std::push_heap(page_.begin(), page_.end());
    } else {
      page_.push_back(one);
      if (page_.size() == query_.limit) std::make_heap(page_.begin(), page_.end());
    }
  }

  candidate candidate_at(const searched_part& part, std::uint32_t number) const {
    return {sort_key(part.rows().keys(number), query_.by), &part, number};
  }
  bool before_cursor(const candidate& one) const { return query_.from && one.key < *query_.from; }
  bool fits(const candidate& one) const { return page_.size() < query_.limit || one < page_.front(); }
  void step() {
    if (steps_++ % listed_rows_per_check == 0) work_limit::check();
  }

  const listing_query& query_;
  listed_parts parts_;
  std::vector<candidate> page_;                   ///< once full, a heap with the greatest id on top
  std::vector<cursor> cursors_;                   ///< a heap with the least id on top
  std::vector<growing_id_order::sorted> orders_;  ///< keeps what the cursors point to
  std::size_t steps_ = 0;
};

std::vector<const shard_view*> view_pointers(shard_view::views shards) {
  std::vector<const shard_view*> out;
  out.reserve(shards.size());
  for (const auto& view : shards) out.push_back(view.get());
  return out;
}

std::vector<found_row> rows_after(std::span<const shard_view* const> shards, const filter* accept, std::size_t limit,
                                  std::string_view after_id, bool vectors = true) {
  const auto successor = std::string(after_id) + '\0';
  listing_query query{accept, limit, id_collation::bytes, std::nullopt, vectors};
  if (!after_id.empty()) query.from = id_place{successor, false};
  return page_collector(shards, query).run();
}

}  // namespace

std::size_t shard_view::count(views shards, const filter* accept) {
  if (const auto* line = line_of(shards)) return scatter::count(*line, accept);
  return listed_parts(view_pointers(shards), accept, false, collecting::all).count();
}

std::size_t shard_view::count(const filter* accept) const {
  const shard_view* self = this;
  return listed_parts({&self, 1}, accept, false, collecting::all).count();
}

std::vector<found_row> shard_view::list(views shards, const listing_query& query) {
  return page_collector(view_pointers(shards), query).run();
}

std::vector<found_row> shard_view::matching(views shards, const filter* accept, std::size_t limit,
                                            std::string_view after_id, bool vectors) {
  if (const auto* line = line_of(shards)) return scatter::matching(*line, accept, limit, after_id, vectors);
  return rows_after(view_pointers(shards), accept, limit, after_id, vectors);
}

std::vector<found_row> shard_view::matching(const filter* accept, std::size_t limit, std::string_view after_id) const {
  const shard_view* self = this;
  return rows_after({&self, 1}, accept, limit, after_id);
}

}  // namespace waggle
