#include "net/qdrant/read_request.hpp"

#include <algorithm>
#include <iterator>

#include "storage/payload/filter_builder.hpp"

namespace waggle::qdrant {
namespace {

/// What a step asks for, it asks of those inside it, too.
class filter_inheritance {
 public:
  explicit filter_inheritance(const filter_context& collection) : collection_(collection) {}

  result<void> apply(query_step& root, const filter& around) {
    if (!around.matches_all()) enclosing_.push_back(&around);
    return descend(root, around);
  }

 private:
  result<void> descend(query_step& step, const filter& inherited) {
    const bool narrows = !step.asked.own.matches_all();
    if (narrows) enclosing_.push_back(&step.asked.own);
    auto accept = narrows ? combined() : result<filter>(inherited);
    if (!accept) return accept.error();
    step.accept = std::move(*accept);
    for (auto& inner : step.prefetch)
      if (auto done = descend(inner, step.accept); !done) return done;
    if (narrows) enclosing_.pop_back();
    return {};
  }

  /// It has a copy of each part's text, for other nodes.
  result<filter> combined() {
    constexpr std::size_t bytes_max = std::size_t{16} << 20;
    for (const auto* one : enclosing_) bytes_ += one->json().size();
    if (bytes_ > bytes_max) return failure::validation("filter", "is repeated by too many queries");
    if (enclosing_.size() == 1) return *enclosing_.front();
    filter_builder all(collection_);
    for (const auto* one : enclosing_) all.add(*one);
    return all.build();
  }

  const filter_context& collection_;
  std::vector<const filter*> enclosing_;
  std::size_t bytes_ = 0;
};

/// As in Qdrant, a point that any step names is found by none.
result<filter> without_examples(query_step& root, const filter_context& collection) {
  std::vector<std::string> ids;
  each_step(root, [&ids](const query_step& step) {
    for (const auto* side : {&step.positive, &step.negative})
      for (const auto& one : *side)
        if (one.id && !step.lookup_from) ids.push_back(one.id->str());
  });
  if (ids.empty()) return filter();
  return filter_builder(collection).must_not().has_id(std::move(ids)).build();
}

}  // namespace

result<void> choose_fusion(std::string_view name, query_step& step) {
  if (step.prefetch.empty())
    return failure::validation("prefetch", "is required: a fusion merges the results of prefetches");
  if (name != "rrf" && name != "dbsf") return failure::validation("query.fusion", "must be rrf or dbsf");
  step.what = name == "rrf" ? query_step::kind::rrf : query_step::kind::dbsf;
  return {};
}

result<void> choose_strategy(std::optional<std::string_view> name, query_step& step) {
  if (!name || name == "average_vector")
    step.what = query_step::kind::average;
  else if (name == "best_score")
    step.what = query_step::kind::best_score;
  else if (name == "sum_scores")
    step.what = query_step::kind::weighted_sum;
  else
    return failure::validation("strategy", "must be average_vector, best_score or sum_scores");
  return {};
}

result<void> finish_recommendation(query_step& step) {
  if (step.positive.empty() && (step.what == query_step::kind::average || step.negative.empty()))
    return unprocessable("positive", "must not be empty");
  if (step.what != query_step::kind::weighted_sum) return {};
  step.weights.assign(step.positive.size(), 1);
  std::ranges::move(std::exchange(step.negative, {}), std::back_inserter(step.positive));
  step.weights.resize(step.positive.size(), -1);
  return {};
}

result<void> check_step(const query_step& step) {
  using enum query_step::kind;
  if (step.what == by_id && !step.prefetch.empty())
    return failure::validation("prefetch", R"(needs a query that merges its results, such as {"fusion": "rrf"})");
  if (step.threshold && (step.what == by_id || step.what == order || step.what == sample))
    return failure::validation("score_threshold", "needs a query that computes scores; remove it");
  return {};
}

result<void> finish_query(query_request& request, const filter_context& collection) {
  auto& root = request.root;
  if (root.prefetch.empty()) {
    // A random sample has no pages: an offset would only shorten it.
    if (root.what == query_step::kind::sample) request.offset = 0;
    root.accept = root.asked.own;
    return {};
  }
  const auto others = without_examples(root, collection);
  if (!others) return others.error();
  return filter_inheritance(collection).apply(root, *others);
}

result<grouping> grouping_by(std::string_view key, std::size_t size) {
  auto path = payload_path::parse(key, "group_by");
  if (!path) return path.error();
  return grouping{std::move(*path), std::string(key), size};
}

result<void> check_page(const page_read& page) {
  if (!page.order || !page.offset) return {};
  return failure::validation("offset", "cannot be combined with order_by; use order_by.start_from");
}

result<void> select_vector(selection& show, std::string_view name, const vector_catalog& vectors) {
  if (const auto known = vectors.require(name, "with_vector"); !known) return known.error();
  if (std::ranges::count(*show.vector_names, name) == 0) show.vector_names->emplace_back(name);
  return {};
}

}  // namespace waggle::qdrant
