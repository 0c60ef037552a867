// Search by sparse vector: index after index of the query, the rows that have it. Sums grow in double by ascending
// index, so they don't depend on where a row lies.
#include <bit>
#include <cmath>

#include "storage/shard/few_candidates.hpp"
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/text/row_sums.hpp"

namespace waggle {
namespace {

// So many sums stay in the first-level cache.
constexpr std::uint32_t window_rows = 2048;
// Looking a row up in a list costs about as much as adding this many items.
constexpr std::size_t items_per_lookup = 24;

struct open_list {
  std::span<const sparse_lists::item> left;
  double weight;

  /// add(row - first, product) for the items in the window that begins at `first`. Returns their number.
  template <class Add>
  std::size_t take_window(std::uint32_t first, Add add) {
    const auto items = left;
    const auto take = [&, factor = weight](std::size_t i) {
      add(items[i].row - first, factor * static_cast<double>(items[i].value));
    };
    // A query reads more lists at once than the processor's prefetcher follows.
    constexpr std::size_t prefetched_items = 64;
    std::size_t n = 0;
    for (; n + 4 <= items.size() && items[n + 3].row - first < window_rows; n += 4) {
      __builtin_prefetch(&items[std::min(n + prefetched_items, items.size() - 1)]);
      take(n);
      take(n + 1);
      take(n + 2);
      take(n + 3);
    }
    for (; n < items.size() && items[n].row - first < window_rows; ++n) take(n);
    left = items.subspan(n);
    return n;
  }
};

constexpr std::uint32_t block_rows = 32;

/// Whether one of `block_rows` sums exceeds `least`. Collecting sign bits vectorizes, where comparisons do not.
bool any_above(const double* sums, double least) {
  std::uint64_t signs = 0;
#pragma GCC unroll 16
  for (std::uint32_t i = 0; i < block_rows; ++i) signs |= std::bit_cast<std::uint64_t>(least - sums[i]);
  return signs >> 63 != 0;
}

class sparse_search {
 public:
  sparse_search(std::span<const shard_view* const> shards, const sparse_vector& query, std::size_t limit,
                const filter* accept)
      : query_(query),
        parts_(parts_of(shards, accept)),
        accept_(accept, out_.explain.filter_evaluations),
        best_(metric::dot, limit, std::nullopt, parts_) {}

  search_hits run() {
    for (std::uint32_t p = 0; p < parts_.size(); ++p) {
      const auto* file = parts_[p].rows().file();
      if (file && !file->sparse()) continue;
      ++out_.explain.runs_scanned;
      if (const auto rows = few_candidates(parts_[p], items_per_lookup))
        search_candidates(p, *rows);
      else if (file)
        search_sealed(p, *file->sparse());
      else
        search_memory(p, parts_[p].rows().lists()->sparse);
    }
    out_.hits = best_.take();
    return std::move(out_);
  }

 private:
  void search_candidates(std::uint32_t part, std::span<const std::uint32_t> rows) {
    const auto& run = parts_[part].rows();
    row_sums sums(rows.size());
    for (std::size_t i = 0; i < query_.indices.size() && !rows.empty(); ++i) {
      work_limit::check();
      const auto add = [&sums, weight = static_cast<double>(query_.values[i])](std::size_t at, float value) {
        sums.add(static_cast<std::uint32_t>(at), weight * static_cast<double>(value));
      };
      if (const auto* file = run.file())
        intersect_rows(file->sparse()->find(query_.indices[i]), rows, [&add](std::size_t at, const sparse_lists::item& item) { add(at, item.value); });
      else
        run.lists()->sparse.for_each_among(query_.indices[i], rows, add);
    }
    sums.drain([&](std::uint32_t at, double sum) { consider(part, rows[at], sum); });
  }

  void search_sealed(std::uint32_t part, const sparse_lists& lists) {
    std::vector<open_list> open;
    for (std::size_t i = 0; i < query_.indices.size(); ++i)
      if (const auto items = lists.find(query_.indices[i]); !items.empty()) open.push_back({items, query_.values[i]});
    row_sums sums(window_rows);
    std::size_t items = 0;  // of the last window
    while (!open.empty()) {
      work_limit::check();
      auto first = open.front().left.front().row;
      for (const auto& list : open) first = std::min(first, list.left.front().row);
      const bool crowded = items >= window_rows / 4 && best_.bound() < 0;
      items = crowded ? search_crowded_window(part, first, open) : search_window(part, first, open, sums);
      std::erase_if(open, [](const open_list& list) { return list.left.empty(); });
    }
  }

  std::size_t search_window(std::uint32_t part, std::uint32_t first, std::span<open_list> open, row_sums<>& sums) {
    std::size_t items = 0;
    for (auto& list : open)
      items += list.take_window(first, [&sums](std::uint32_t offset, double product) { sums.add(offset, product); });
    sums.drain([&](std::uint32_t offset, double sum) { consider(part, first + offset, sum); });
    return items;
  }

  /// Once only positive sums can enter, the rows without a shared index drop out by their 0. Where most rows have one,
  /// scanning all sums costs less than recording which they are.
  std::size_t search_crowded_window(std::uint32_t part, std::uint32_t first, std::span<open_list> open) {
    all_sums_.assign(window_rows, 0);
    double* sums = all_sums_.data();
    std::size_t items = 0;
    for (auto& list : open)
      items += list.take_window(first, [sums](std::uint32_t offset, double product) { sums[offset] += product; });
    // Sums above the next lower float may round to the worst score that is kept.
    const double least = std::nextafter(-best_.bound(), 0.0F);
    for (std::uint32_t block = 0; block < window_rows; block += block_rows) {
      if (!any_above(sums + block, least)) continue;
      for (auto offset = block; offset < block + block_rows; ++offset)
        if (sums[offset] > least) consider(part, first + offset, sums[offset]);
    }
    return items;
  }

  void search_memory(std::uint32_t part, const growing_lists<float>& lists) {
    row_sums sums(parts_[part].count());
    for (std::size_t i = 0; i < query_.indices.size(); ++i)
      lists.for_each(query_.indices[i], parts_[part].count(), [&](std::uint32_t row, float value) {
        sums.add(row, static_cast<double>(query_.values[i]) * static_cast<double>(value));
      });
    sums.drain([&](std::uint32_t row, double sum) { consider(part, row, sum); });
  }

  void consider(std::uint32_t part, std::uint32_t row, double sum) {
    const auto product = static_cast<float>(sum);
    if (-product > best_.bound()) return;  // nearly every row, without a call
    if (best_.wants(-product) && parts_[part].visible(row) && accept_(parts_[part], row))
      best_.offer(part, row, -product);
  }

  const sparse_vector& query_;
  search_hits out_;
  std::vector<searched_part> parts_;
  row_acceptor accept_;
  ranking best_;
  std::vector<double> all_sums_;
};

}  // namespace

search_hits shard_view::search_sparse(views shards, const sparse_vector& query, std::size_t limit,
                                      const filter* accept) {
  if (const auto* line = line_of(shards)) return scatter::search_sparse(*line, query, limit, accept);
  std::vector<const shard_view*> plain;
  for (const auto& view : shards) plain.push_back(view.get());
  return limit == 0 || query.empty() ? search_hits{} : sparse_search(plain, query, limit, accept).run();
}

search_hits shard_view::search_sparse(const sparse_vector& query, std::size_t limit, const filter* accept) const {
  const shard_view* self = this;
  return limit == 0 || query.empty() ? search_hits{} : sparse_search({&self, 1}, query, limit, accept).run();
}

}  // namespace waggle
