#include "graph_query/planner/access_paths.hpp"

#include <algorithm>
#include <utility>

#include "graph_query/planner/estimates.hpp"
#include "graph_query/planner/plan_builder.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

/// What descending a tree costs, in rows of a scan.
constexpr double seek_work = 2;

enum class bound_kind : std::uint8_t { equal, among, at_least, at_most, prefix };

/// A predicate of the form `subject <relation> bound`, whose subject is a property or the id of the sought element.
struct restriction {
  const predicate* source;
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
  if (test.comparators.size() != 1 || test.comparators[0] == comparator::not_equal) return std::nullopt;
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
  access_search(const graph& g, const sought_element& element) : g_(g), element_(element) {}

  void read(const predicate& p, function_ref<bool(const expression&)> can_evaluate) {
    budget::spend();
    const auto variable = element_.target.variable;
    if (const auto* label = tested_label(*p.test, variable)) labels_.emplace_back(label, &p);
    for (const bool flipped : {false, true}) {
      const auto kind = relation_of(*p.test, flipped);
      if (!kind || p.is_volatile) continue;
      const auto& subject = p.test->operand(flipped ? 1 : 0);
      const auto& bound = p.test->operand(flipped ? 0 : 1);
      const bool is_key =
          subject.kind == expression_kind::property || is_call_of(subject, "id") || is_call_of(subject, "elementId");
      if (is_key && is_variable(subject.operand(0), variable) && can_evaluate(bound))
        restrictions_.push_back({&p, &subject, *kind, &bound});
    }
  }

  std::optional<access_path> cheapest() {
    if (on_nodes()) offer_scans();
    if (element_.may_be_scanned) offer_relationship_scan();
    for (const auto& r : restrictions_) {
      if (!r.subject->callee || (r.kind != bound_kind::equal && r.kind != bound_kind::among)) continue;
      auto step = seek_ids(element_.target, *r.bound, r.kind == bound_kind::among, is_call_of(*r.subject, "elementId"));
      offer({on_nodes() ? "NodeByIdSeek" : "RelationshipByIdSeek",
             [test = r.source->test] { return canonical_text(*test); },
             std::move(step),
             sought_count(r),
             0,
             {r.source},
             {}});
    }
    if (restrictions_.empty()) return std::move(best_);
    for (const auto* index : g_.indexes())
      if (index->kind == index_kind::range && index->entities == element_.target.kind) offer_index(*index);
    return std::move(best_);
  }

 private:
  bool on_nodes() const { return element_.target.kind == entity_kind::node; }

  void offer(access_path path) {
    if (!best_ || path.cost() < best_->cost()) best_ = std::move(path);
  }

  void offer_scans() {
    const auto* id = element_.id;
    offer(
        {"AllNodesScan", [id] { return display_name(*id); }, scan_nodes(id->variable), estimated_nodes(g_), 1, {}, {}});
    for (const auto& [label, source] : labels_) {
      offer({"NodeByLabelScan",
             [test = source->test] { return canonical_text(*test); },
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
    const auto passed_over = std::max(estimated_relationships(g_, {}) - rows, 0.0);
    offer({"RelationshipScan",
           [id] { return display_name(*id); },
           scan_relationships(id->variable, *element_.types),
           rows,
           passed_over / 4,
           {},
           {}});
  }

  const restriction* restriction_on(token key, bound_kind kind) const {
    budget::spend(restrictions_.size());
    const auto& name = g_.token_name(key);
    for (const auto& r : restrictions_)
      if (r.kind == kind && !r.subject->callee && r.subject->name.text == name) return &r;
    return nullptr;
  }

  void offer_seek(const index_definition& index, const predicate* label, const std::vector<const restriction*>& used,
                  row_step step, double rows) {
    access_path path{
        on_nodes() ? "NodeIndexSeek" : "RelationshipIndexSeek", {}, std::move(step), rows, seek_work, {}, {}};
    std::vector<const expression*> tests;
    for (const auto* r : used) {
      if (!r) continue;
      const bool is_exact = r->kind == bound_kind::equal || r->kind == bound_kind::among;
      (is_exact ? path.guaranteed : path.counted).push_back(r->source);
      tests.push_back(r->source->test);
    }
    if (label) path.guaranteed.push_back(label);
    path.details = [name = index.name, tests] { return quoted_name(name) + ": " + joined_texts(tests, " AND "); };
    offer(std::move(path));
  }

  void offer_index(const index_definition& index) {
    budget::spend(1 + labels_.size());
    const predicate* label_test = nullptr;
    if (index.label != no_token) {
      const auto& wanted = g_.token_name(index.label);
      const auto label = std::ranges::find_if(labels_, [&](const auto& entry) { return entry.first->text == wanted; });
      const bool is_its_type = !on_nodes() && element_.types->size() == 1 && element_.types->front().text == wanted;
      if (label == labels_.end() && !is_its_type) return;
      if (label != labels_.end()) label_test = label->second;
    }
    const auto counts = g_.statistics(index.name);
    const auto entries = std::max(static_cast<double>(counts.entries), 1.0);
    const auto per_key = entries / std::max(static_cast<double>(counts.distinct_keys), 1.0);
    const auto target = element_.target;

    std::vector<const restriction*> equalities;
    std::vector<const expression*> keys;
    for (const auto key : index.properties) {
      const auto* r = restriction_on(key, bound_kind::equal);
      if (!r) break;
      equalities.push_back(r);
      keys.push_back(r->bound);
    }
    if (keys.size() == index.properties.size())
      return offer_seek(index, label_test, equalities, seek_index(target, index.name, keys, false), per_key);
    if (index.properties.size() != 1) return;

    const auto key = index.properties[0];
    if (const auto* r = restriction_on(key, bound_kind::among))
      offer_seek(index, label_test, {r}, seek_index(target, index.name, {r->bound}, true),
                 std::min(entries / 2, per_key * sought_count(*r)));
    if (const auto* r = restriction_on(key, bound_kind::prefix))
      offer_seek(index, label_test, {r}, seek_prefix(target, index.name, *r->bound), entries * 0.05);
    const auto* low = restriction_on(key, bound_kind::at_least);
    const auto* high = restriction_on(key, bound_kind::at_most);
    if (!low && !high) return;
    auto step = seek_range(target, index.name, low ? low->bound : nullptr, high ? high->bound : nullptr);
    offer_seek(index, label_test, {low, high}, std::move(step), entries * (low && high ? 0.1 : 0.3));
  }

  const graph& g_;
  const sought_element& element_;
  std::vector<std::pair<const symbol*, const predicate*>> labels_;
  std::vector<restriction> restrictions_;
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
  access_search search(g, element);
  for (const auto* p : predicates) search.read(*p, can_evaluate);
  return search.cheapest();
}

}  // namespace waggle::graph_query
