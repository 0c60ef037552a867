#include "storage/text/sealed_scorer.hpp"

#include <algorithm>

#include "base/work_limit.hpp"

namespace waggle {
namespace {
// Most documents have most of their words once, and a division takes longer than all else that is done for a posting.
constexpr std::uint32_t lengths_known = 256;
constexpr std::uint32_t postings_worth_it = 4 * lengths_known;
}  // namespace

sealed_scorer::sealed_scorer(const bm25_source& source, std::uint32_t source_number, ranked_search& search)
    : source_(source), postings_(*source.postings), number_(source_number), search_(search) {
  const auto& terms = search.query().terms;
  lists_.reserve(terms.size());
  for (std::uint32_t t = 0; t < terms.size(); ++t) {
    const auto cursor = search.begun().has(t) ? search.begun().find(source_number, t) : postings_.find(terms[t]);
    if (cursor.done()) continue;
    auto& list = lists_.emplace_back(open_list{t, cursor, cursor});
    for (const auto& block : cursor.blocks()) list.bounds.push_back(search.weights().bound(t, block));
    if (list.bounds.empty()) list.bounds.push_back(search.weights().bound(t));
    for (std::uint32_t length = 0; length < lengths_known && cursor.documents() > postings_worth_it; ++length)
      list.once.push_back(search.weights().score(t, 1, length));
  }
  for (auto& list : lists_) weakest_first_.push_back(&list);
}

void sealed_scorer::run() {
  if (search_.query().required != 0) return run_required();
  run_windows();
}

void sealed_scorer::run_windows() {
  for (std::uint32_t first = 0; !lists_.empty() && first < postings_.rows();) {
    work_limit::check();
    const auto last = first + std::min(window_rows, postings_.rows() - first);
    score_window(first, last);
    // Where every list has its next row further on, the windows between are empty.
    auto next = postings_.rows();
    for (const auto& list : lists_)
      if (!list.added.done()) next = std::min(next, list.added.row());
    first = std::max(last, next);
  }
}

double sealed_scorer::bound_in(open_list& list, std::uint32_t first, std::uint32_t last) const {
  const auto blocks = list.added.blocks();
  if (blocks.empty()) return list.added.done() ? 0 : list.bounds.front();
  while (list.block < blocks.size() && blocks[list.block].last_row < first) ++list.block;
  double most = 0;
  for (auto b = list.block; b < blocks.size() && (b == 0 || blocks[b - 1].last_row + 1 < last); ++b)
    most = std::max(most, list.bounds[b]);
  return most;
}

void sealed_scorer::score_window(std::uint32_t first, std::uint32_t last) {
  double all = 0;
  for (auto& list : lists_) all += list.bound = bound_in(list, first, last);
  if (!search_.may_enter(all)) return;
  std::sort(weakest_first_.begin(), weakest_first_.end(),
            [](const open_list* a, const open_list* b) { return a->bound < b->bound; });
  double rest = 0;
  std::size_t weak = 0;
  while (weak < weakest_first_.size() && !search_.may_enter(rest + weakest_first_[weak]->bound))
    rest += weakest_first_[weak++]->bound;
  for (std::size_t i = 0; i < weakest_first_.size(); ++i) weakest_first_[i]->weak = i < weak;
  for (auto& list : lists_)
    if (!list.weak) add_window(list, first, last, all - list.bound);

  sums_.drain([&](std::uint32_t offset, double sum) {
    const auto row = first + offset;
    if (weak == 0) {
      if (search_.may_enter(sum)) search_.consider(source_, number_, row, sum);
      return;
    }
    double may_come = rest;
    for (auto i = weak; i > 0; --i) {
      if (!search_.may_enter(sum + may_come)) return;
      auto& list = *weakest_first_[i - 1];
      may_come -= list.bound;
      sum += ask(list, row);
    }
    if (search_.may_enter(sum)) search_.consider(source_, number_, row, exact_sum(row));
  });
}

void sealed_scorer::add_window(open_list& list, std::uint32_t first, std::uint32_t last, double others) {
  // A row that this list doesn't give so much can't be among the best, whatever the others add: it may do without.
  const double least = search_.least_sum() - others;
  const auto blocks = list.added.blocks();
  if (blocks.empty()) return add_rows(list, first, first, last, least);
  for (auto b = list.block; b < blocks.size(); ++b) {
    const auto begin = b == 0 ? 0 : blocks[b - 1].last_row + 1;
    if (begin >= last) return;
    if (list.bounds[b] >= least)
      add_rows(list, first, std::max(first, begin), std::min(last, blocks[b].last_row + 1), least);
  }
}

void sealed_scorer::add_rows(open_list& list, std::uint32_t window, std::uint32_t first, std::uint32_t last,
                             double least) {
  auto cursor = list.added;  // a copy, so that it can live in registers
  for (cursor.seek(first); !cursor.done() && cursor.row() < last; cursor.advance()) {
    const double added = score(list, cursor.count(), postings_.length(cursor.row()));
    if (added >= least) sums_.add(cursor.row() - window, added);
  }
  list.added = cursor;
}

double sealed_scorer::ask(open_list& list, std::uint32_t row) const {
  list.asked.seek(row);
  if (list.asked.done() || list.asked.row() != row) return 0;
  return score(list, list.asked.count(), postings_.length(row));
}

double sealed_scorer::exact_sum(std::uint32_t row) {
  double sum = 0;
  for (auto& list : lists_) sum += ask(list, row);
  return sum;
}

/// Rows of the rarest required term, as far as they have the others.
void sealed_scorer::run_required() {
  const auto required = search_.query().required;
  open_list* rarest = nullptr;
  std::size_t found = 0;
  for (auto& list : lists_) {
    if (list.term >= required) break;
    ++found;
    if (!rarest || list.added.documents() < rarest->added.documents()) rarest = &list;
  }
  if (found != required) return;
  constexpr std::uint32_t rows_between_checks = 1024;
  std::uint32_t rows = 0;
  for (auto& next = rarest->added; !next.done() && next.row() < postings_.rows(); next.advance()) {
    if (++rows % rows_between_checks == 0) work_limit::check();
    const auto row = next.row();
    const auto has_all = std::all_of(lists_.begin(), lists_.begin() + static_cast<std::ptrdiff_t>(required),
                                     [&](open_list& list) { return ask(list, row) > 0; });
    if (!has_all) continue;
    const double sum = exact_sum(row);
    if (search_.may_enter(sum)) search_.consider(source_, number_, row, sum);
  }
}

}  // namespace waggle
