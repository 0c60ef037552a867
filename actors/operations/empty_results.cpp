#include "actors/operations/empty_results.hpp"

#include <algorithm>
#include <set>

#include "actors/operations/query_run.hpp"
#include "storage/payload/filter_builder.hpp"

namespace waggle::ops {
namespace {

bool searches_only_words(const query_step& step) {
  return step.what == query_step::kind::text ||
         (step.fuses() && std::ranges::all_of(step.prefetch, searches_only_words));
}

std::set<std::string> keys_with_strings(const std::vector<found_row>& points) {
  constexpr std::size_t keys_max = 8, key_bytes_max = 64;
  std::set<std::string> keys;
  json_parser parser;
  for (const auto& point : points) {
    const auto payload = parser.parse(point.row.payload.empty() ? std::string_view("{}") : point.row.payload);
    if (!payload || !payload->is_object()) continue;
    for (const auto [key, value] : payload->as_object())
      if (json_value(value).is_string() && keys.size() < keys_max && key.size() <= key_bytes_max) keys.emplace(key);
  }
  return keys;
}

std::string backquoted_keys(const std::set<std::string>& keys) {
  std::string text;
  for (const auto& key : keys) text.append(text.empty() ? "`" : ", `").append(key).append("`");
  return text;
}

bool some_point_has(shard_view::views shards, std::string_view key, const filter& accept,
                    const filter_context& context) {
  const auto valued = filter_builder(context).add(accept).must_not().is_empty(key).build();
  return valued && shard_view::count(shards, &*valued) != 0;
}

}  // namespace

result<void> check_texts_exist(shard_view::views shards, const query_step& root, const text_analysis& analysis) {
  constexpr std::size_t sampled_points = 16;
  if (shards.empty() || !searches_only_words(root) || shard_view::statistics(shards, "").documents != 0) return {};
  const auto sample = shard_view::matching(shards, nullptr, sampled_points, {}, false);
  if (sample.empty()) return {};
  std::set<std::string> searched{"content"};
  if (analysis.fields) {
    searched.clear();
    for (const auto& field : *analysis.fields) searched.insert(field.key);
  }
  const auto present = keys_with_strings(sample);
  // The statistics leave out the segments that a reindex has not reached.
  if (std::ranges::any_of(present, [&searched](const std::string& key) { return searched.contains(key); })) return {};
  const auto remedy = present.empty() ? std::string("search by vector, or write texts")
                                      : "its points have strings in " + backquoted_keys(present) +
                                            ": reindex it with the fields to search";
  return failure::validation(
      "text_analysis.fields",
      "no point has a text in " + backquoted_keys(searched) + ", where this collection searches for words; " + remedy,
      failure_reason::no_texts);
}

result<void> check_orderable(shard_view::views shards, const ordering& order, const filter& accept,
                             const filter_context& context) {
  json_parser parser;
  const auto asked = parser.parse(order.text);
  if (!asked) return asked.error();
  const auto key = asked->is_object() ? (*asked)["key"] : *asked;
  auto from_start = ordering::parse(key);
  if (!from_start) return from_start.error();
  query_step first;
  first.what = query_step::kind::order;
  first.order = std::move(*from_start);
  first.accept = accept;
  first.limit = 1;
  const auto found = query_run(shards, {}).run(first);
  if (!found) return found.error();
  if (!found->empty() || !some_point_has(shards, key.as_string(), accept, context)) return {};
  return failure::validation("order_by", "the values of `" + std::string(key.as_string()) +
                                             "` are neither numbers nor RFC 3339 times; order by a key that has those");
}

result<void> check_countable(shard_view::views shards, const std::string& key, const filter& accept,
                             const filter_context& context) {
  if (!some_point_has(shards, key, accept, context)) return {};
  return failure::validation("key",
                             "the values of `" + key +
                                 "` are no strings, integers or booleans, which a facet counts; for whole floats, "
                                 "declare an integer index, and for others, count with range filters");
}

}  // namespace waggle::ops
