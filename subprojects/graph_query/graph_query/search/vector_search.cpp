#include "graph_query/search/vector_search.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "graph_query/error.hpp"

namespace waggle::graph_query {
namespace {

bool is_closer(const neighbour& a, const neighbour& b) {
  return a.closeness != b.closeness ? a.closeness > b.closeness : a.id < b.id;
}

/// Keeps the best of the entities that it is offered.
class neighbour_heap {
 public:
  neighbour_heap(const graph& g, const index_definition& index, const value_list& query, std::size_t k,
                 reservation& memory)
      : g_(g), index_(index), k_(k), memory_(memory) {
    if (query.empty()) fail(errors::invalid_argument, "A vector cannot be empty");
    if (index.dimensions != 0 && query.size() != index.dimensions)
      fail(errors::invalid_argument, "Index `{}` has {} dimensions, but the query vector has {}", index.name,
           index.dimensions, query.size());
    memory.add(query.size() * (2 * sizeof(double) + sizeof(float)));
    budget::spend_on_bytes(query.size() * sizeof(value));
    for (const auto& item : query) {
      if (!item.is_in(types::number) || !(std::abs(item.as_number()) <= std::numeric_limits<float>::max()))
        fail(errors::invalid_argument, "A vector holds finite numbers, but its element {} is not one", query_.size());
      query_.push_back(item.as_number());
      rounded_query_.push_back(static_cast<float>(item.as_number()));
      query_squares_ += item.as_number() * item.as_number();
    }
    if (is_cosine() && std::ranges::all_of(rounded_query_, [](float x) { return x == 0; }))
      fail(errors::invalid_argument, "A cosine needs vectors of a finite length above 0");
  }

  std::span<const float> rounded_query() const { return rounded_query_; }
  bool is_full() const { return best_.size() == k_; }
  void clear() { best_.clear(); }

  void offer(entity_id id) {
    budget::spend();
    const auto entity = g_.view(index_.entities, id);
    if (!indexed_vector(index_, entity, scratch_) || scratch_.size() != query_.size()) return;
    const neighbour next{id, closeness_of(scratch_)};
    if (is_full()) {
      if (!is_closer(next, best_.front())) return;
      std::pop_heap(best_.begin(), best_.end(), is_closer);
      best_.pop_back();
    } else {
      memory_.add(2 * sizeof(neighbour));
    }
    best_.push_back(next);
    std::push_heap(best_.begin(), best_.end(), is_closer);
  }

  std::vector<neighbour> take_sorted() {
    std::sort_heap(best_.begin(), best_.end(), is_closer);
    return std::move(best_);
  }

 private:
  bool is_cosine() const { return index_.similarity == vector_similarity::cosine; }

  double closeness_of(const std::vector<double>& stored) const {
    double sum = 0;
    if (!is_cosine()) {
      for (std::size_t i = 0; i < query_.size(); ++i) {
        const auto difference = stored[i] - query_[i];
        sum += difference * difference;
      }
      return -sum;
    }
    double squares = 0;
    for (std::size_t i = 0; i < query_.size(); ++i) {
      const auto component = stored[i];
      sum += component * query_[i];
      squares += component * component;
    }
    return std::clamp(sum / std::sqrt(squares * query_squares_), -1.0, 1.0);
  }

  const graph& g_;
  const index_definition& index_;
  std::size_t k_;
  reservation& memory_;
  std::vector<double> query_, scratch_;
  double query_squares_ = 0;
  std::vector<float> rounded_query_;
  /// The farthest is on top.
  std::vector<neighbour> best_;
};

/// Returns whether the candidates suffice.
bool offer_candidates(const procedure_call& in, const index_definition& index, std::size_t k, neighbour_heap& best) {
  std::vector<entity_id> ids;
  if (!in.nearest || !in.changes.visit_touched(index.entities, [&](entity_id id) { ids.push_back(id); })) return false;
  budget::spend(ids.size());
  // Each changed entity may take a place that it no longer deserves.
  const auto wanted = k + ids.size();
  if (wanted >= static_cast<std::size_t>(in.data.count(index.entities, index.label))) return false;
  std::vector<entity_id> proposed;
  if (!in.nearest(index, best.rounded_query(), wanted, proposed)) return false;
  ids.insert(ids.end(), proposed.begin(), proposed.end());
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  for (const auto id : ids) best.offer(id);
  return best.is_full();
}

}  // namespace

std::vector<neighbour> nearest_neighbours(const procedure_call& in, const index_definition& index,
                                          const value_list& query, std::size_t k, reservation& memory) {
  in.data.depend_on_index(index.name);
  neighbour_heap best(in.data, index, query, k, memory);
  if (!offer_candidates(in, index, k, best)) {
    best.clear();
    in.data.scan_indexed(index, [&](entity_id id) {
      best.offer(id);
      return true;
    });
  }
  return best.take_sorted();
}

}  // namespace waggle::graph_query
