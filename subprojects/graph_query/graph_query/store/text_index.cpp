#include "graph_query/store/text_index.hpp"

#include <map>

#include "graph_query/budget.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

constexpr std::size_t posting_bytes = 18;

std::size_t bytes_of_term(const std::string& term) {
  constexpr std::size_t in_pages = 80;
  return in_pages + (term.size() < sizeof(std::string) / 2 ? 0 : term.size());
}

value indexed_text(const index_definition& index, const entity_view& entity, token key) {
  const auto* stored = has_indexed_label(index, entity) ? find(*entity.properties, key) : nullptr;
  return stored && stored->is_in(types::string | types::list) ? *stored : value();
}

}  // namespace

void for_each_text(const value& property, function_ref<void(const std::string&)> visit) {
  for (const auto& item : property.is(value_type::list) ? std::span(property.as_list()) : std::span(&property, 1)) {
    if (!item.is(value_type::string)) return;
    budget::spend_on_bytes(item.as_string().size());
    visit(item.as_string());
  }
}

/// The terms of one property.
class text_index::document {
 public:
  document(const index_definition& index, const text_analyzers& analyzers, const value& property) {
    for_each_text(property, [&](const std::string& text) {
      analyzers.terms(index.analyzer, text, text_analyzers::role::document, [&](std::string_view term) { take(term); });
    });
  }

  const auto& counts() const { return counts_; }
  std::uint32_t length() const { return length_; }

 private:
  void take(std::string_view term) {
    budget::spend_on_bytes(term.size());
    auto known = counts_.lower_bound(term);
    if (known == counts_.end() || known->first != term) {
      known = counts_.emplace_hint(known, term, 0);
      memory_.add(bytes_of_term(known->first));
    }
    ++known->second;
    ++length_;
  }

  std::map<std::string, std::uint32_t, std::less<>> counts_;
  std::uint32_t length_ = 0;
  reservation memory_;
};

void text_index::add(field& to, entity_id id, const document& text) {
  if (text.length() == 0) return;
  for (const auto& counted : text.counts()) {
    budget::spend(4);
    to.terms.update(counted.first, [&](posting_list& postings) {
      heap_bytes_ += posting_bytes + (postings.empty() ? bytes_of_term(counted.first) : 0);
      postings.put(id, {counted.second, text.length()});
    });
  }
  ++to.documents;
  to.total_length += text.length();
}

void text_index::remove(field& from, entity_id id, const document& text) {
  if (text.length() == 0) return;
  for (const auto& counted : text.counts()) {
    budget::spend(4);
    bool is_unused = false;
    from.terms.update(counted.first, [&](posting_list& postings) {
      postings.erase(id);
      is_unused = postings.empty();
    });
    heap_bytes_ -= posting_bytes + (is_unused ? bytes_of_term(counted.first) : 0);
    if (is_unused) from.terms.erase(counted.first);
  }
  --from.documents;
  from.total_length -= text.length();
}

void text_index::update(const index_definition& index, const text_analyzers& analyzers, entity_id id,
                        const entity_view& before, const entity_view& after) {
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    budget::spend(1 + index.more_labels.size() * (before.labels.size() + after.labels.size()) / 16);
    const auto old_text = indexed_text(index, before, index.properties[i]);
    const auto new_text = indexed_text(index, after, index.properties[i]);
    if (std::is_eq(order(old_text, new_text))) continue;
    remove(fields_[i], id, document(index, analyzers, old_text));
    add(fields_[i], id, document(index, analyzers, new_text));
  }
}

}  // namespace waggle::graph_query
