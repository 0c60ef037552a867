#include "net/qdrant/strict_checks.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "base/text_out.hpp"
#include "net/qdrant/strict_filters.hpp"
#include "storage/text/bm25_vectors.hpp"

namespace waggle::qdrant {
namespace {

/// Clients look for Qdrant's key words in `cause`.
failure forbidden_by(std::string_view setting, const std::string& cause, std::string_view help) {
  auto refused = failure::validation(std::string("strict_mode_config.").append(setting), cause);
  refused.message =
      cause + ". Help: " + std::string(help) + ". The collection's strict mode sets " + std::string(setting) + ".";
  return refused;
}

template <class Number>
result<void> at_most(const strict_limits::limit& limit, std::string_view what, Number asked,
                     std::string_view help = "Ask for less") {
  const auto value = static_cast<double>(asked);
  if (value <= limit.most) return {};
  constexpr double exact_integers = 9e15;
  std::string cause = "Limit exceeded ";
  if (std::abs(value) < exact_integers && value == std::floor(value))
    append_number(cause, static_cast<std::int64_t>(value));
  else
    append_number(cause, value);
  return forbidden_by(limit.setting, cause + " > " + limit.text + " for \"" + std::string(what) + "\"", help);
}

result<void> below(const strict_limits::limit& limit, std::string_view what, std::uint64_t now) {
  if (static_cast<double>(now) < limit.most) return {};
  return forbidden_by(limit.setting, "Max " + std::string(what) + " limit of " + limit.text + " reached!",
                      "Delete points or raise the limit");
}

result<void> check_needs(const index_needs& needs, const strict_limits::permission& unindexed, std::string_view help) {
  if (auto complete = needs.check_complete(); !complete) return complete;
  if (unindexed.granted || !needs.missing()) return {};
  return forbidden_by(unindexed.setting, *needs.missing(), help);
}

/// Makes the sparse vectors that have a limit, only to check them: a batch is refused before its first write.
template <class Check>
result<void> check_sparse_documents(std::span<const ops::point_document> documents, const ops::vector_catalog& vectors,
                                    const strict_limits& limits, const Check& check) {
  std::map<std::string_view, result<bm25_vectors>> models;  // by options
  for (const auto& one : documents) {
    if (!limits.sparse_lengths.contains(one.vector)) continue;
    const auto target = vectors.require(one.vector, "vector");
    if (!target || (*target)->space.layout.kind != vector_kind::sparse) continue;
    const auto& options = one.source.options;
    if (!models.contains(options)) models.emplace(options, bm25_vectors::make(options));
    const auto& model = models.at(options);
    if (!model) return model.error();
    auto made = model->embed(one.source.text, text_analyzer::input::document);
    if (!made) return made.error();
    made->name = one.vector;
    if (auto fine = check(*made); !fine) return fine;
  }
  return {};
}

}  // namespace

result<void> strict_checks::check(const strict_request& request, const ops::vector_catalog& vectors) const {
  if (const auto* searches = std::get_if<strict_searches>(&request)) return check_searches(*searches, vectors);
  if (const auto* listing = std::get_if<strict_listing>(&request)) return check_listing(*listing);
  const auto check_length = [this](const named_vector& made) { return check_lengths({&made, 1}); };
  if (const auto* batch = std::get_if<strict_writes>(&request))
    for (const auto& write : batch->writes) {
      if (auto fine = check_write(write); !fine) return fine;
      if (auto fine = check_sparse_documents(write.documents, vectors, limits_, check_length); !fine) return fine;
    }
  return {};
}

result<void> strict_checks::check_searches(const strict_searches& request, const ops::vector_catalog& vectors) const {
  for (const auto& query : request.queries)
    if (auto fine = check_step(query.root, request.groups); !fine) return fine;
  if (request.batch)
    if (auto fine = at_most(limits_.search_batch, "search batch size", request.queries.size()); !fine) return fine;
  for (const auto& query : request.queries) {
    if (auto fine = check_tenants(query.root.asked.own, query.root.prefetch); !fine) return fine;
    if (auto fine = check_graph_use(query.root, vectors); !fine) return fine;
  }
  return {};
}

result<void> strict_checks::check_step(const ops::query_step& step, const ops::grouping* groups) const {
  const auto& asked = step.asked;
  const auto each = static_cast<double>(groups != nullptr ? groups->size : 1);
  if (auto fine = check_results(static_cast<double>(asked.limit) * each); !fine) return fine;
  if (auto fine = check_filter(asked.own, limits_.unindexed_reads); !fine) return fine;
  if (auto fine = check_filter(step.idf_corpus, limits_.unindexed_reads); !fine) return fine;
  if (auto fine = check_exact(step.exact); !fine) return fine;
  if (auto fine = at_most(limits_.ef, "hnsw_ef", asked.ef); !fine) return fine;
  if (auto fine = at_most(limits_.oversampling, "oversampling", asked.oversampling); !fine) return fine;
  if (auto fine = check_keys(step, groups); !fine) return fine;
  for (const auto& inner : step.prefetch)
    if (auto fine = check_step(inner, nullptr); !fine) return fine;
  return {};
}

result<void> strict_checks::check_keys(const ops::query_step& step, const ops::grouping* groups) const {
  const auto& unindexed = limits_.unindexed_reads;
  if (unindexed.granted) return {};
  index_needs needs(indexes_);
  if (step.score)
    step.score->each_input([&needs](const payload_path& key, index_use use) { needs.add(key, use); },
                           [&needs](const filter& condition) { needs.add(condition); });
  auto fine = check_needs(needs, unindexed, "Create an index for this key or change the formula expression");
  if (!fine || groups == nullptr) return fine;
  needs.add(groups->key, index_use::grouping);
  return check_needs(needs, unindexed, "Create an index supporting `match` for this key");
}

result<void> strict_checks::check_graph_use(const ops::query_step& step, const ops::vector_catalog& vectors) const {
  if (limits_.exact.granted) return {};
  for (const auto& inner : step.prefetch)
    if (auto fine = check_graph_use(inner, vectors); !fine) return fine;
  if (!step.prefetch.empty() || !step.needs_vectors()) return {};
  const auto target = vectors.for_query(step.using_name, "using");
  if (!target || (*target)->space.layout.kind == vector_kind::sparse) return {};
  const auto& name = (*target)->space.name;
  auto graphs = limits_.default_graphs;
  if (const auto own = limits_.named_graphs.find(name); !(*target)->is_default)
    graphs = own == limits_.named_graphs.end() ? limits_.inherited_graphs : own->second;
  if (graphs.global) return {};
  index_needs needs(indexes_);
  needs.add(step.asked.own);
  if (graphs.by_value && needs.uses_an_index()) return {};
  return forbidden_by(limits_.exact.setting, "Request is forbidden on '" + name + "', whose hnsw_config.m is 0",
                      "Raise m, or set payload_m and filter by an indexed key");
}

result<void> strict_checks::check_listing(const strict_listing& request) const {
  if (auto fine = check_results(static_cast<double>(request.limit)); !fine) return fine;
  if (auto fine = check_exact(request.exact); !fine) return fine;
  if (auto fine = check_filter(request.accept, limits_.unindexed_reads); !fine) return fine;
  return check_tenants(request.accept);
}

result<void> strict_checks::check_write(const ops::write_request& write) const {
  if (write.target.matching) return check_filter(*write.target.matching, limits_.unindexed_writes);
  if (auto fine = check_filter(write.condition.accept, limits_.unindexed_writes); !fine) return fine;
  if (const auto* upsert = std::get_if<ops::point_upsert>(&write.change)) {
    for (const auto& item : upsert->items)
      if (const auto* one = std::get_if<point>(&item))
        if (auto fine = check_lengths(one->named); !fine) return fine;
    return at_most(limits_.write_batch, "upsert limit", upsert->items.size());
  }
  const auto* updates = std::get_if<ops::point_updates>(&write.change);
  if (updates == nullptr) return {};
  for (const auto& one : updates->items)
    if (auto fine = check_lengths(one.named); !fine) return fine;
  return at_most(limits_.write_batch, "update limit", updates->items.size());
}

result<void> strict_checks::check_lengths(std::span<const named_vector> vectors) const {
  for (const auto& one : vectors) {
    const bool sparse = one.layout.kind == vector_kind::sparse;
    const auto& by_name = sparse ? limits_.sparse_lengths : limits_.multivector_lengths;
    const auto most = by_name.find(one.name);
    const auto length =
        sparse ? one.indices.size() : one.values.size() / std::max<std::size_t>(one.layout.dimension, 1);
    if (most == by_name.end() || length <= most->second) continue;
    return forbidden_by(sparse ? "sparse_config" : "multivector_config",
                        (sparse ? "Sparse vector '" : "Multivector '") + one.name + "' has a limit of " +
                            std::to_string(most->second) + (sparse ? " indices, but " : " vectors, but ") +
                            std::to_string(length) + " were provided!",
                        "Send fewer");
  }
  return {};
}

result<void> strict_checks::check_results(double count) const {
  return at_most(limits_.results, "limit", count,
                 "Lower it in every step: a prefetch has a limit of 10 by default, and groups and matrices count all "
                 "their points");
}

result<void> strict_checks::check_exact(bool exact) const {
  if (!exact || limits_.exact.granted) return {};
  return forbidden_by(limits_.exact.setting, "Exact search disabled", "Set exact=false");
}

result<void> strict_checks::check_filter(const filter& accept, const strict_limits::permission& unindexed) const {
  index_needs needs(indexes_);
  needs.add(accept);
  if (auto fine = check_needs(needs, unindexed, "Create an index for this key or change the filter"); !fine)
    return fine;
  if (auto fine = at_most(limits_.conditions, "Filter condition limit", needs.conditions()); !fine) return fine;
  return at_most(limits_.condition_size, "Condition size limit", needs.longest_list());
}

result<void> strict_checks::check_tenants(const filter& accept, std::span<const ops::query_step> prefetch) const {
  if (!limits_.requires_tenant_filter || selects_tenants(accept, indexes_)) return {};
  const auto all = indexes_.all();
  const auto tenants = std::ranges::find_if(all, [](const auto& index) { return index->is_tenant; });
  if (tenants == all.end()) return {};
  // A step with prefetches finds only what they find.
  for (const auto& inner : prefetch)
    if (auto fine = check_tenants(inner.asked.own, inner.prefetch); !fine) return fine;
  if (!prefetch.empty()) return {};
  return forbidden_by(
      "require_tenant_filter", "A tenant filter is required",
      "Add a `match` with `value` or `any` on \"" + (*tenants)->key + "\" to the filter's outermost `must`");
}

result<void> strict_checks::check_timeout(std::uint64_t seconds) const {
  return at_most(limits_.timeout, "timeout", seconds);
}

result<void> strict_checks::check_new_index(const payload_path& key) const {
  const auto& limit = limits_.indexes;
  if (indexes_.find(key) || static_cast<double>(indexes_.all().size()) < limit.most) return {};
  return forbidden_by(limit.setting,
                      "Collection already has the maximum number of payload indices (" + limit.text + ")",
                      "Delete an index first");
}

bool strict_checks::limits_growth(const ops::write_request& write) const {
  constexpr auto all = std::numeric_limits<std::uint64_t>::max();
  return !check_size(write, {all, all, all});
}

result<void> strict_checks::check_size(const ops::write_request& write, const stored_size& now) const {
  if (write.is<ops::point_upsert>() || write.is<ops::point_updates>()) {
    if (auto fine = below(limits_.points, "points count", now.points); !fine) return fine;
    if (auto fine = below(limits_.vector_bytes, "vector storage size", now.vector_bytes); !fine) return fine;
  } else if (!write.is<ops::payload_merge>() && !write.is<ops::payload_overwrite>()) {
    return {};
  }
  return below(limits_.payload_bytes, "payload storage size", now.payload_bytes);
}

}  // namespace waggle::qdrant
