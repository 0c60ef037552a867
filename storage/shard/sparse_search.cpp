// Search by sparse vector: index after index of the query, the rows that have it. Sums grow in double by ascending
// index, as dot_sparse of storage/text takes them, so they don't depend on where a row lies.
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/text/row_sums.hpp"

namespace waggle {
namespace {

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
      if (file)
        search_sealed(p, *file->sparse());
      else
        search_memory(p, parts_[p].rows().lists()->sparse);
    }
    out_.hits = best_.take();
    return std::move(out_);
  }

 private:
  // So many sums stay in the first-level cache.
  static constexpr std::uint32_t window_rows = 2048;

  struct open_list {
    std::span<const sparse_lists::item> left;
    double weight;
  };

  void search_sealed(std::uint32_t part, const sparse_lists& lists) {
    std::vector<open_list> open;
    for (std::size_t i = 0; i < query_.indices.size(); ++i)
      if (const auto items = lists.find(query_.indices[i]); !items.empty()) open.push_back({items, query_.values[i]});
    row_sums sums(window_rows);
    while (!open.empty()) {
      work_limit::check();
      auto first = open.front().left.front().row;
      for (const auto& list : open) first = std::min(first, list.left.front().row);
      for (auto& [left, weight] : open) {
        std::size_t n = 0;
        for (; n < left.size() && left[n].row - first < window_rows; ++n)
          sums.add(left[n].row - first, weight * static_cast<double>(left[n].value));
        left = left.subspan(n);
      }
      sums.drain([&](std::uint32_t offset, double sum) { consider(part, first + offset, sum); });
      std::erase_if(open, [](const open_list& list) { return list.left.empty(); });
    }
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
    if (best_.wants(-product) && parts_[part].visible(row) && accept_(parts_[part], row))
      best_.offer(part, row, -product);
  }

  const sparse_vector& query_;
  search_hits out_;
  std::vector<searched_part> parts_;
  row_acceptor accept_;
  ranking best_;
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
