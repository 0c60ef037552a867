#include "net/qdrant/members.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <string>
#include <unordered_map>
#include <vector>

#include "net/rest/member_names.hpp"

namespace waggle::qdrant {
namespace {

class request_kinds {
 public:
  constexpr request_kinds(std::initializer_list<request_kind> kinds) {
    for (const auto one : kinds) bits_ |= 1U << static_cast<unsigned>(one);
  }
  constexpr request_kinds operator|(request_kinds other) const {
    other.bits_ |= bits_;
    return other;
  }
  bool contains(request_kind one) const { return (bits_ >> static_cast<unsigned>(one) & 1U) != 0; }

 private:
  std::uint32_t bits_ = 0;
};

struct member_rule {
  std::string_view name;
  std::vector<std::string_view> synonyms;  ///< from other products, and from the arguments of Qdrant's Python client
  request_kinds read_by;
  request_kinds refused_by;  ///< in a request of neither set, the member is harmless
  std::string_view reason = "is not supported in this place; remove it";
  bool missing_feature = false;
};

std::vector<member_rule> make_member_rules() {
  using enum request_kind;
  const request_kinds searches{search, recommend, query, prefetch};
  const request_kinds selectors{delete_points,     delete_vectors, set_payload,
                                overwrite_payload, delete_payload, clear_payload};
  const auto scans = searches | request_kinds{scroll, count, facet, matrix};
  const auto writes = selectors | request_kinds{write, upsert, update_vectors};
  const auto requests = scans | writes | request_kinds{nested, examples, retrieve};
  const request_kinds beside_examples{nested, search, query, prefetch};
  constexpr std::string_view in_recommend = "belongs in `query.recommend`";
  return {
      {"filter",
       {"filters",      "where",          "where_document", "query_filter",    "scroll_filter",
        "count_filter", "facet_filter",   "search_filter",  "metadata_filter", "payload_filter",
        "pre_filter",   "post_filter",    "filter_by",      "filter_expr",     "expr",
        "conditions",   "must",           "must_not",       "should",          "min_should",
        "has_id",       "points_selector"},
       scans | selectors,
       requests},
      {"shard_key",
       {"shard_keys", "shard_key_selector"},
       {},
       requests | request_kinds{point, point_columns},
       "shard keys are not supported; store the key in the payload and use `filter`",
       true},
      {"update_filter",
       {},
       {upsert, update_vectors},
       writes,
       "is supported in upserts and updates of vectors; use `filter`"},
      {"update_mode", {}, {upsert}, {}},
      {"init_from", {}, {}, {write}, "is not supported; create the collection, then upsert the points", true},
      {"dry_run",
       {"validate_only", "preview"},
       {},
       writes,
       "is not supported; use points/count to see what a filter matches"},
      {"points", {"ids", "point_ids"}, selectors, scans, "is not supported in this place; use `has_id` in `filter`"},
      {"limit", {"top", "top_k", "k"}, searches | request_kinds{scroll, facet, matrix}, selectors},
      {"offset",
       {"skip", "page_offset", "next_page_offset"},
       {search, recommend, query, scroll},
       selectors | request_kinds{prefetch, facet, matrix}},
      {"score_threshold",
       {"threshold", "min_score", "similarity_threshold"},
       searches,
       selectors | request_kinds{nested, examples, scroll, count, matrix}},
      {"order_by",
       {"sort", "sort_by"},
       {scroll},
       searches,
       "is not supported in this place; use it in a scroll or in `query`"},
      {"query",
       {"vector", "query_vector"},
       {query, prefetch},
       {delete_points, set_payload, overwrite_payload, delete_payload, clear_payload, scroll, count, facet, matrix}},
      {"lookup_from", {}, searches, {}},
      {"prefetch", {"prefetches"}, searches, {}},
      {"with_lookup", {"lookup"}, searches, {}},
      {"sample", {"sample_size"}, {matrix}, {}},
      {"mmr", {}, {nested}, searches, "belongs in `query`, beside `nearest`"},
      {"positive", {"positives"}, {recommend, examples}, beside_examples, in_recommend},
      {"negative", {"negatives"}, {recommend, examples}, beside_examples, in_recommend},
      {"strategy", {}, {recommend, examples}, beside_examples, in_recommend},
      {"key", {}, {set_payload}, selectors, "is supported only when setting a payload; use POST points/payload"},
      {"keys",
       {},
       {delete_payload},
       selectors,
       "is supported only when deleting payload keys; use points/payload/delete"},
      {"payloads", {"payload"}, {point_columns}, {}},
  };
}

const member_rule* find_folded_rule(std::string_view name) {
  static const auto rules = make_member_rules();
  static const auto by_name = [] {
    std::unordered_map<std::string, const member_rule*> index;
    for (const auto& rule : rules) {
      index[rest::fold_member_name(rule.name)] = &rule;
      for (const auto synonym : rule.synonyms) index[rest::fold_member_name(synonym)] = &rule;
    }
    return index;
  }();
  constexpr std::size_t longest_name = 32;
  if (name.size() > longest_name) return nullptr;
  const auto folded = rest::fold_member_name(name);
  const auto found = by_name.find(rest::within_one_edit(folded, "filter") ? "filter" : folded);
  return found == by_name.end() ? nullptr : found->second;
}

const member_rule* find_member_rule(std::string_view name) {
  // Nearly every request has only these, and folding a name takes longer than comparing it.
  static constexpr auto usual = std::to_array<std::string_view>(
      {"query", "limit", "with_payload", "with_vector", "nearest", "filter", "id", "vector", "payload", "params"});
  static const auto rules = [] {
    std::array<const member_rule*, usual.size()> found{};
    std::ranges::transform(usual, found.begin(), find_folded_rule);
    return found;
  }();
  const auto at = static_cast<std::size_t>(std::ranges::find(usual, name) - usual.begin());
  return at < usual.size() ? rules[at] : find_folded_rule(name);
}

/// Clients send such values for options that are not set.
bool is_unset(const member_rule& rule, const json_value& value) {
  if (value.is_bool()) return !value.as_bool();
  if (rule.name == "offset" && value.is_number()) return value.as_double() == 0;
  if (rule.name == "filter" && (value.is_object() || value.is_array())) return value.size() == 0;
  return value.is_null();
}

result<void> check_unread_member(std::string_view name, const member_rule& rule, request_kind kind) {
  if (rule.read_by.contains(kind))
    return failure::validation(name,
                               "would be ignored; send it as `" + std::string(rule.name) + "` in the request body");
  if (!rule.refused_by.contains(kind)) return {};
  return rule.missing_feature ? unsupported(name, rule.reason) : failure::validation(name, rule.reason);
}

}  // namespace

failure unsupported(std::string_view member, std::string_view reason) {
  auto refused = failure::validation(member, reason);
  refused.code = ec::not_implemented;
  return refused;
}

failure unprocessable(std::string_view member, std::string_view reason) {
  auto refused = failure::validation(member, reason);
  refused.message = std::string(unprocessable_words) + "[" + refused.message + "]";
  return refused;
}

result<void> check_members(const json_value& object, request_kind kind) {
  if (!object.is_object()) return {};
  std::vector<const member_rule*> repeated;
  for (const auto member : object.as_object()) {
    const json_value value(member.value);
    const auto* rule = find_member_rule(member.key);
    if (rule == nullptr || is_unset(*rule, value)) continue;
    if (rule->read_by.contains(kind)) {
      if (member.key == rule->name) continue;
      // A client that serves several products may send one value under several names. The bound keeps this linear.
      constexpr std::ptrdiff_t most_synonyms = 4;
      repeated.push_back(rule);
      const auto read = object[rule->name];
      if (read.present() && std::ranges::count(repeated, rule) <= most_synonyms && read.to_text() == value.to_text())
        continue;
    }
    if (auto harmless = check_unread_member(member.key, *rule, kind); !harmless) return harmless;
  }
  return {};
}

result<void> check_parameter(std::string_view name, std::string_view value, request_kind kind) {
  const auto* rule = find_member_rule(name);
  if (rule == nullptr || (rule->name == "dry_run" && (value == "false" || value == "0"))) return {};
  return check_unread_member(name, *rule, kind);
}

}  // namespace waggle::qdrant
