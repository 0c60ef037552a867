#include "graph_query/planner/access_paths.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "graph_query/planner/estimates.hpp"
#include "graph_query/planner/plan_builder.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

/// What descending a tree costs, in rows of a scan.
constexpr double seek_work = 2;

enum class bound_kind : std::uint8_t { equal, among, at_least, at_most, prefix, present };

/// A predicate of the form `subject <relation> bound`, whose subject is a property or the id of the sought element.
struct restriction {
  /// The test is the predicate, or a part of one of its alternatives.
  const predicate* source;
  const expression* test;
  const expression* subject;
  bound_kind kind;
  const expression* bound;
};

bool is_variable(const expression& e, slot variable) {
  return e.kind == expression_kind::variable && e.variable == variable;
}

bool is_call_of(const expression& e, std::string_view name) { return e.callee && e.callee->name == name; }

std::optional<bound_kind> relation_of(const expression& test, bool flipped) {
  if (test.kind == expression_kind::in && !flipped) return bound_kind::among;
  if (test.kind == expression_kind::starts_with && !flipped) return bound_kind::prefix;
  if (test.kind >= expression_kind::ends_with && test.kind <= expression_kind::matches) return bound_kind::present;
  if (test.kind == expression_kind::is_not_null && !flipped) return bound_kind::present;
  if (test.comparators.size() != 1) return std::nullopt;
  if (test.comparators[0] == comparator::not_equal) return bound_kind::present;
  if (test.comparators[0] == comparator::equal) return bound_kind::equal;
  const bool is_less = test.comparators[0] == comparator::less || test.comparators[0] == comparator::less_or_equal;
  return is_less == flipped ? bound_kind::at_least : bound_kind::at_most;
}

double sought_count(const restriction& r) {
  if (r.kind != bound_kind::among) return 1;
  return r.bound->constant.is(value_type::list) ? static_cast<double>(r.bound->constant.as_list().size())
                                                : guessed_list_size;
}

class access_search {
 public:
  access_search(const graph& g, const sought_element& element, function_ref<bool(const expression&)> can_evaluate)
      : g_(g), element_(element), can_evaluate_(can_evaluate) {}

  void read(const predicate& p, const expression& test) {
    budget::spend();
    const auto variable = element_.target.variable;
    if (test.kind == expression_kind::has_labels && is_variable(test.operand(0), variable))
      return read_labels(p, test.operand(1), &test == p.test);
    if (p.is_volatile) return;
    if (test.kind == expression_kind::logical_or) choices_.push_back({&p, &test, false});
    if (test.kind == expression_kind::logical_and)
      for (const auto& part : test.operands) read(p, *part);
    for (const bool flipped : {false, true}) {
      const auto kind = relation_of(test, flipped);
      if (!kind) continue;
      const auto& subject = test.operand(flipped ? 1 : 0);
      const bool is_key =
          subject.kind == expression_kind::property || is_call_of(subject, "id") || is_call_of(subject, "elementId");
      if (!is_key || !is_variable(subject.operand(0), variable)) continue;
      const auto* bound = kind == bound_kind::present ? nullptr : &test.operand(flipped ? 0 : 1);
      restrictions_.push_back(
          {&p, &test, &subject, bound && can_evaluate_(*bound) ? *kind : bound_kind::present, bound});
    }
  }

  /// `unions` says how deep they may nest.
  std::optional<access_path> cheapest(int unions) {
    constexpr std::size_t choices_tried = 3;
    if (!element_.order) {
      if (on_nodes()) offer_scans();
      if (element_.may_be_scanned) offer_relationship_scan();
      offer_id_seeks();
      for (std::size_t i = 0; unions > 0 && i < std::min(choices_.size(), choices_tried); ++i)
        offer_union(i, unions - 1);
    }
    if (restrictions_.empty() && !element_.order) return std::move(best_);
    for (const auto* index : g_.indexes())
      if (is_ordered(index->kind) && index->entities == element_.target.kind) offer_index(*index);
    return std::move(best_);
  }

 private:
  struct label_test {
    const symbol* label;
    /// Null unless the predicate is just this test.
    const predicate* source;
  };
  /// An OR of conditions or of labels.
  struct choice {
    const predicate* source;
    const expression* alternatives;
    bool of_labels;
  };

  bool on_nodes() const { return element_.target.kind == entity_kind::node; }

  void read_labels(const predicate& p, const expression& labels, bool is_whole) {
    if (labels.kind == expression_kind::label) labels_.push_back({&labels.name, is_whole ? &p : nullptr});
    if (labels.kind == expression_kind::logical_or) choices_.push_back({&p, &labels, true});
    if (labels.kind == expression_kind::logical_and)
      for (const auto& part : labels.operands) read_labels(p, *part, false);
  }

  void offer(access_path path) {
    std::erase(path.guaranteed, nullptr);
    if (!best_ || path.cost() < best_->cost()) best_ = std::move(path);
  }

  void offer_scans() {
    const auto* id = element_.id;
    offer(
        {"AllNodesScan", [id] { return display_name(*id); }, scan_nodes(id->variable), estimated_nodes(g_), 1, {}, {}});
    for (const auto& [label, source] : labels_) {
      offer({"NodeByLabelScan",
             [id, name = label] { return display_name(*id) + ":" + quoted_name(name->text); },
             scan_label(id->variable, *label),
             estimated_nodes(g_, *label),
             0,
             {},
             {source}});
    }
  }

  void offer_relationship_scan() {
    const auto* id = element_.id;
    const auto rows = estimated_relationships(g_, *element_.types);
    const auto passed_over = std::clamp(estimated_relationships(g_, {}) - rows, 0.0, 3 * rows);
    offer({"RelationshipScan",
           [id] { return display_name(*id); },
           scan_relationships(id->variable, *element_.types),
           rows,
           passed_over / 4,
           {},
           {}});
  }

  void offer_id_seeks() {
    for (const auto& r : restrictions_) {
      if (!r.subject->callee || (r.kind != bound_kind::equal && r.kind != bound_kind::among)) continue;
      auto step = seek_ids(element_.target, *r.bound, r.kind == bound_kind::among, is_call_of(*r.subject, "elementId"));
      offer({on_nodes() ? "NodeByIdSeek" : "RelationshipByIdSeek",
             [test = r.test] { return canonical_text(*test); },
             std::move(step),
             sought_count(r),
             0,
             {r.source},
             {}});
    }
  }

  /// Finds each alternative with the help of the other conditions. All are tested again afterwards.
  void offer_union(std::size_t number, int unions) {
    constexpr std::size_t nested_max = 16;
    const auto chosen = choices_[number];
    const auto& alternatives = chosen.alternatives->operands;
    access_path all{"UnionOfSeeks", {}, {}, 0, 0, {chosen.source}, {}};
    std::vector<row_step> steps;
    std::vector<std::pair<std::string_view, std::function<std::string()>>> parts;
    for (const auto& alternative : alternatives) {
      budget::spend(labels_.size() + restrictions_.size() + choices_.size());
      access_search narrower(g_, element_, can_evaluate_);
      narrower.labels_ = labels_;
      narrower.restrictions_ = restrictions_;
      if (chosen.of_labels) {
        narrower.read_labels(*chosen.source, *alternative, false);
      } else {
        narrower.read(*chosen.source, *alternative);
      }
      narrower.choices_.insert(narrower.choices_.end(), choices_.begin() + static_cast<std::ptrdiff_t>(number) + 1,
                               choices_.end());
      auto path = narrower.cheapest(alternatives.size() <= nested_max ? unions : 0);
      if (!path) return;
      all.rows += path->rows;
      all.extra_work += path->extra_work + 1;
      if (best_ && all.cost() >= best_->cost()) return;
      all.counted.insert(all.counted.end(), path->counted.begin(), path->counted.end());
      all.counted.insert(all.counted.end(), path->guaranteed.begin(), path->guaranteed.end());
      steps.push_back(std::move(path->step));
      parts.emplace_back(path->name, std::move(path->details));
    }
    all.step = unite(element_.target.variable, std::move(steps));
    all.details = [parts = std::move(parts)] {
      std::string text;
      for (const auto& [name, details] : parts)
        text.append(text.empty() ? "" : "; ").append(name).append(" " + details());
      return text;
    };
    offer(std::move(all));
  }

  /// Any restriction shows that the property is present.
  const restriction* restriction_on(token key, bound_kind kind) const {
    budget::spend(restrictions_.size());
    const auto& name = g_.token_name(key);
    for (const auto& r : restrictions_)
      if ((r.kind == kind || kind == bound_kind::present) && !r.subject->callee && r.subject->name.text == name)
        return &r;
    return nullptr;
  }

  void offer_seek(const index_seek& seek, const label_test* label, const std::vector<const restriction*>& used,
                  double rows) {
    access_path path{
        on_nodes() ? "NodeIndexSeek" : "RelationshipIndexSeek", {}, seek_index(seek), rows, seek_work, {}, {}};
    std::vector<const expression*> tests;
    for (const auto* r : used) {
      if (!r) continue;
      const bool is_exact = tests.size() < seek.keys.size() && r->test == r->source->test;
      (is_exact ? path.guaranteed : path.counted).push_back(r->source);
      tests.push_back(r->test);
    }
    if (label) path.guaranteed.push_back(label->source);
    path.details = [name = seek.index, tests] { return quoted_name(name) + ": " + joined_texts(tests, " AND "); };
    offer(std::move(path));
  }

  void offer_index(const index_definition& index) {
    budget::spend(1 + labels_.size());
    const label_test* label = nullptr;
    if (index.label != no_token) {
      const auto& wanted = g_.token_name(index.label);
      const auto found =
          std::ranges::find_if(labels_, [&](const label_test& test) { return test.label->text == wanted; });
      const bool is_its_type = !on_nodes() && element_.types->size() == 1 && element_.types->front().text == wanted;
      if (found == labels_.end() && !is_its_type) return;
      if (found != labels_.end()) label = &*found;
    }
    const auto* order = element_.order;
    const auto& properties = index.properties;
    const index_seek seek{.target = element_.target,
                          .index = index.name,
                          .is_composite = properties.size() > 1,
                          .descending = order && order->descending};
    // The index lacks the entities that lack one of its properties.
    if (std::ranges::all_of(properties, [&](token key) { return restriction_on(key, bound_kind::present); }))
      return offer_seeks(index, seek, label);
    if (!order || !label || !on_nodes() || seek.is_composite || g_.token_name(properties[0]) != order->key->text)
      return;
    offer({"NodeIndexScan",
           [name = index.name] { return quoted_name(name); },
           scan_label_in_order(seek, *label->label, *order->key),
           estimated_nodes(g_, *label->label),
           seek_work,
           {},
           {label->source}});
  }

  /// Equalities and lists for the first properties, then bounds for the next.
  void offer_seeks(const index_definition& index, index_seek seek, const label_test* label) {
    const auto counts = g_.statistics(index.name);
    const auto entries = std::max(static_cast<double>(counts.entries), 1.0);
    // Each property is taken to tell as many keys apart as the others.
    const auto values = std::pow(std::max(static_cast<double>(counts.distinct_keys), 1.0),
                                 1 / static_cast<double>(index.properties.size()));
    std::vector<const restriction*> used;
    auto rows = entries;
    for (const auto key : index.properties) {
      const bool gives_order = element_.order && g_.token_name(key) == element_.order->key->text;
      const auto* exact = restriction_on(key, bound_kind::equal);
      if (!exact && (gives_order || !element_.order)) {
        offer_bounded(seek, key, label, used, rows);
        exact = element_.order ? nullptr : restriction_on(key, bound_kind::among);
      }
      if (!exact) return;
      used.push_back(exact);
      seek.keys.push_back({exact->bound, exact->kind == bound_kind::among});
      rows = seek.keys.back().many ? std::min(rows / 2, rows / values * sought_count(*exact)) : rows / values;
    }
    if (!element_.order) offer_seek(seek, label, used, rows);
  }

  void offer_bounded(index_seek seek, token key, const label_test* label, std::vector<const restriction*> used,
                     double rows) {
    const auto* low = restriction_on(key, bound_kind::at_least);
    const auto* high = restriction_on(key, bound_kind::at_most);
    if (const auto* prefix = restriction_on(key, bound_kind::prefix)) {
      seek.prefix = prefix->bound;
      used.push_back(prefix);
      rows *= 0.05;
    } else if (low || high) {
      seek.low = low ? low->bound : nullptr;
      seek.high = high ? high->bound : nullptr;
      used.insert(used.end(), {low, high});
      rows *= low && high ? 0.1 : 0.3;
    } else if (used.empty()) {
      // A scan of the label reads its records in the order in which they lie, and an index may be about to be filled.
      if (!element_.order) return;
      used.push_back(restriction_on(key, bound_kind::present));
    }
    offer_seek(seek, label, used, rows);
  }

  const graph& g_;
  const sought_element& element_;
  function_ref<bool(const expression&)> can_evaluate_;
  std::vector<label_test> labels_;
  std::vector<restriction> restrictions_;
  std::vector<choice> choices_;
  std::optional<access_path> best_;
};

}  // namespace

const symbol* tested_label(const expression& test, slot variable) {
  const bool is_plain = test.kind == expression_kind::has_labels && is_variable(test.operand(0), variable) &&
                        test.operand(1).kind == expression_kind::label;
  return is_plain ? &test.operand(1).name : nullptr;
}

std::optional<access_path> cheapest_access_path(const graph& g, const sought_element& element,
                                                const std::vector<const predicate*>& predicates,
                                                function_ref<bool(const expression&)> can_evaluate) {
  access_search search(g, element, can_evaluate);
  for (const auto* p : predicates) search.read(*p, *p->test);
  return search.cheapest(2);
}

}  // namespace waggle::graph_query
