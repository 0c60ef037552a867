#include <algorithm>
#include <cmath>
#include <memory>
#include <vector>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/hash_tables.hpp"
#include "graph_query/executor/rows.hpp"
#include "graph_query/values/arithmetic.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

/// What an aggregate with DISTINCT has seen.
class distinct_values {
 public:
  explicit distinct_values(const graph& g) : nodes_(g.next_id(entity_kind::node)) {}

  bool insert(const value& v) {
    return v.is(value_type::node) ? nodes_.insert(v.id()) : others_.insert({&v, 1}).is_new;
  }

 private:
  id_set nodes_;
  row_table others_{1};
};

/// One aggregate of one group.
class accumulator {
 public:
  void take(const expression& e, context& c, reservation& memory) {
    if (e.operands.empty()) {
      ++count_;
      return;
    }
    value computed;
    const auto& v = evaluate_in_place(e.operand(0), c, computed);
    if (v.is_null()) return;
    if (!v.is_in(accepted_types(e.aggregate))) refuse_type(accepted_types(e.aggregate), e.name.text, e.operand(0), v);
    if (e.distinct) {
      if (!seen_) {
        memory.add(sizeof(distinct_values));
        seen_ = std::make_unique<distinct_values>(c.data);
      }
      if (!seen_->insert(v)) return;
    }
    ++count_;
    if (e.operands.size() == 2 && count_ == 1) best_ = percentile_argument(e.operand(1), c);
    if (e.aggregate != aggregate_kind::count) include(e.aggregate, v, memory);
  }

  value result(aggregate_kind kind) {
    const auto count = static_cast<long double>(count_);
    switch (kind) {
      case aggregate_kind::count: return value::integer(count_);
      case aggregate_kind::sum: return count_ == 0 ? value::integer(0) : best_;
      case aggregate_kind::avg:
        if (count_ == 0) return {};
        return best_.is(value_type::duration) ? divide(best_, value::integer(count_))
                                              : value::floating(static_cast<double>(total_ / count));
      case aggregate_kind::min:
      case aggregate_kind::max: return best_;
      case aggregate_kind::collect: return value::list(std::move(items_));
      case aggregate_kind::stdev: return deviation(count - 1);
      case aggregate_kind::stdev_population: return deviation(count);
      default: return count_ == 0 ? value() : percentile(kind == aggregate_kind::percentile_continuous);
    }
  }

 private:
  static type_set accepted_types(aggregate_kind kind) {
    if (kind == aggregate_kind::sum || kind == aggregate_kind::avg) return types::number | types::duration;
    return kind >= aggregate_kind::stdev ? types::number : types::any;
  }

  static value percentile_argument(const expression& e, context& c) {
    auto fraction = evaluate_as(types::number, "A percentile", e, c);
    if (fraction.is_null() || !(fraction.as_number() >= 0 && fraction.as_number() <= 1))
      fail_at(e.at, errors::out_of_range, "A percentile must be from 0.0 to 1.0");
    return fraction;
  }

  void include(aggregate_kind kind, const value& v, reservation& memory) {
    switch (kind) {
      case aggregate_kind::avg:
        if (v.is_in(types::number) && !best_.is(value_type::duration)) {
          // Integers whose sum overflows still have an average.
          total_ += v.is(value_type::integer) ? static_cast<long double>(v.as_integer()) : v.as_number();
          best_ = v;
          return;
        }
        [[fallthrough]];
      case aggregate_kind::sum: best_ = count_ == 1 ? v : add(best_, v); return;
      case aggregate_kind::min:
      case aggregate_kind::max:
        if (count_ == 1 || std::is_lt(kind == aggregate_kind::min ? order(v, best_) : order(best_, v))) best_ = v;
        return;
      case aggregate_kind::stdev:
      case aggregate_kind::stdev_population: {
        // Welford's method, with the mean in `total_`.
        const auto distance = v.as_number() - total_;
        total_ += distance / static_cast<long double>(count_);
        squares_ += distance * (v.as_number() - total_);
        return;
      }
      default: memory.add(sizeof(value)); items_.push_back(v);
    }
  }

  value deviation(long double degrees) const {
    if (count_ == 0) return {};
    return value::floating(count_ < 2 ? 0 : static_cast<double>(std::sqrt(squares_ / degrees)));
  }

  value percentile(bool interpolates) {
    std::sort(items_.begin(), items_.end(), [](const value& a, const value& b) {
      budget::spend();
      return std::is_lt(order(a, b));
    });
    const auto fraction = best_.as_number();
    const auto size = static_cast<double>(items_.size());
    if (!interpolates) return items_[static_cast<std::size_t>(std::max(std::ceil(fraction * size), 1.0)) - 1];
    const auto place = fraction * (size - 1);
    const auto below = items_[static_cast<std::size_t>(place)].as_number();
    const auto above = items_[static_cast<std::size_t>(std::ceil(place))].as_number();
    return value::floating(below == above ? below : std::lerp(below, above, place - std::floor(place)));
  }

  long double total_ = 0;
  long double squares_ = 0;
  std::int64_t count_ = 0;
  /// The sum, the extreme, or the percentile that is asked for.
  value best_;
  value_list items_;
  std::unique_ptr<distinct_values> seen_;
};

class grouping {
 public:
  grouping(const projection_clause& clause, const std::vector<const projection_item*>& keys)
      : aggregates_(clause.aggregates), keys_(keys), key_(keys.size()), groups_(keys.size()) {
    // Without keys there is one group, also of no rows.
    if (keys.empty()) group_of({});
  }

  void take_row(context& c) {
    const auto first = keys_.empty() ? 0 : group_of(key_of_row(c)) * aggregates_.size();
    budget::spend(aggregates_.size());
    for (std::size_t i = 0; i < aggregates_.size(); ++i) accumulators_[first + i].take(*aggregates_[i], c, memory_);
  }

  bool emit_groups(context& c, consumer emit) {
    auto next = accumulators_.begin();
    for (std::size_t group = 0; group < groups_.size(); ++group) {
      budget::spend(1 + keys_.size() + aggregates_.size());
      for (std::size_t i = 0; i < keys_.size(); ++i) c.row[keys_[i]->column.variable] = groups_[group][i];
      for (const auto* e : aggregates_) c.row[e->variable] = (next++)->result(e->aggregate);
      if (!emit()) return false;
    }
    return true;
  }

 private:
  std::span<const value> key_of_row(context& c) {
    if (keys_.size() == 1) return {&evaluate_in_place(*keys_[0]->source, c, key_[0]), 1};
    for (std::size_t i = 0; i < keys_.size(); ++i) key_[i] = evaluate(*keys_[i]->source, c);
    return key_;
  }

  std::size_t group_of(std::span<const value> key) {
    const auto [number, is_new] = groups_.insert(key);
    if (!is_new) return number;
    if (accumulators_.size() == accumulators_.capacity()) {
      const auto capacity = (number + number / 2 + 1) * aggregates_.size();
      memory_.add((capacity - accumulators_.size()) * sizeof(accumulator));
      accumulators_.reserve(capacity);
    }
    accumulators_.resize(accumulators_.size() + aggregates_.size());
    return number;
  }

  const std::vector<const expression*>& aggregates_;
  const std::vector<const projection_item*>& keys_;
  value_list key_;
  row_table groups_;
  std::vector<accumulator> accumulators_;
  reservation memory_;
};

}  // namespace

stream_step aggregate_rows(const projection_clause& clause) {
  std::vector<const projection_item*> keys;
  for (const auto& item : clause.items)
    if (!item.aggregates) keys.push_back(&item);
  return [&clause, keys = std::move(keys)](context& c, row_source input, consumer emit) {
    grouping groups(clause, keys);
    input([&] {
      groups.take_row(c);
      return true;
    });
    return groups.emit_groups(c, emit);
  };
}

}  // namespace waggle::graph_query
