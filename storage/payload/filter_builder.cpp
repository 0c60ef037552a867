#include "storage/payload/filter_builder.hpp"

#include <cmath>

#include "base/text_out.hpp"
#include "storage/payload/filter_reader.hpp"

namespace waggle {
namespace {

constexpr std::array clause_lists{&filter_clauses::must, &filter_clauses::should, &filter_clauses::must_not,
                                  &filter_clauses::min_should};
constexpr std::size_t min_should_clause = 3;

std::string quoted_text(std::string_view text) {
  std::string json;
  append_json_string(json, text);
  return json;
}

std::string object_of(std::string_view member, std::string_view json) {
  return std::string("{\"").append(member).append("\":").append(json).append("}");
}

std::string keyed_object(std::string_view key, std::string_view member, std::string_view json) {
  std::string out;
  json_writer(out).begin_object().member("key", key).member_raw(member, json).end_object();
  return out;
}

}  // namespace

filter_builder& filter_builder::into(std::size_t clause) {
  open_.back().clause = clause;
  return *this;
}

filter_builder& filter_builder::min_should(std::uint64_t count) {
  if (count == 0) refuse("min_should.min_count", "must be a positive integer");
  open_.back().clauses.min_count = count;
  return into(min_should_clause);
}

filter_builder& filter_builder::refuse(std::string_view member, std::string_view reason) {
  if (!error_) error_ = failure::validation("filter." + std::string(member), reason);
  return *this;
}

bool filter_builder::is_text(std::string_view member, std::string_view text) {
  if (!simdjson::validate_utf8(text)) refuse(member, "must be UTF-8");
  return !error_;
}

std::optional<payload_path> filter_builder::path_of(std::string_view key) {
  if (!passes(binder_.count({.conditions = 1, .text_bytes = key.size()})) || !is_text("key", key)) return std::nullopt;
  auto path = payload_path::parse(key, "filter.key");
  return passes(path) ? std::optional(std::move(*path)) : std::nullopt;
}

filter_builder& filter_builder::append(filter_condition one, std::string_view json) {
  auto& to = open_.back();
  (to.clauses.*clause_lists[to.clause]).push_back(std::move(one));
  auto& text = to.json[to.clause];
  text.append(text.empty() ? "" : ",").append(json);
  return *this;
}

filter_builder& filter_builder::match(std::string_view key, const match_value& value) {
  return match_set(key, "value", {&value, 1});
}

filter_builder& filter_builder::match_any(std::string_view key, std::span<const match_value> values) {
  return match_set(key, "any", values);
}

filter_builder& filter_builder::match_except(std::string_view key, std::span<const match_value> values) {
  return match_set(key, "except", values);
}

filter_builder& filter_builder::match_set(std::string_view key, std::string_view member,
                                          std::span<const match_value> values) {
  const bool list = member != "value";
  const auto listed = list ? values.size() : 0;
  auto path = path_of(key);
  if (!path || !passes(binder_.count({.values = listed}))) return *this;
  value_set set;
  std::string json;
  for (const auto& value : values) {
    if (const auto* text = std::get_if<std::string_view>(&value); text != nullptr && !is_text("match", *text))
      return *this;
    set.add(value);
    json.append(json.empty() ? "" : ",").append(set.texts().back());
  }
  const auto use = use_of_match(set);
  auto test = binder_.match(*path, std::move(set), member == "except");
  return append(value_condition{std::move(*path), std::move(test), {use, listed}},
                keyed_object(key, "match", object_of(member, list ? '[' + json + ']' : json)));
}

filter_builder& filter_builder::match_text(std::string_view key, std::string_view text, has_words::mode how) {
  auto path = path_of(key);
  if (!path || !is_text("match", text)) return *this;
  auto test = binder_.text(*path, text, how, "filter.match");
  if (!passes(test)) return *this;
  const bool phrase = how == has_words::mode::phrase;
  const auto* member = phrase ? "phrase" : how == has_words::mode::any ? "text_any" : "text";
  return append(value_condition{std::move(*path), std::move(*test), {phrase ? index_use::phrase : index_use::text}},
                keyed_object(key, "match", object_of(member, quoted_text(text))));
}

filter_builder& filter_builder::range(std::string_view key, const bounds<double>& within) {
  auto path = path_of(key);
  if (!path) return *this;
  std::string json;
  json_writer w(json);
  w.begin_object();
  for (const auto& [name, bound] : {std::pair{"gt", within.gt}, std::pair{"gte", within.gte},
                                    std::pair{"lt", within.lt}, std::pair{"lte", within.lte}}) {
    if (!bound) continue;
    if (!std::isfinite(*bound)) return refuse("range", "must have finite bounds");
    std::string number;
    append_number(number, *bound);
    // The shortest digits of a large double, read as an integer, are another number.
    w.member_raw(name, number.find_first_of(".eE") == std::string::npos ? number + ".0" : number);
  }
  w.end_object();
  auto test = binder_.range(*path, {within.gt, within.gte, within.lt, within.lte});
  return append(value_condition{std::move(*path), std::move(test), {index_use::range}},
                keyed_object(key, "range", json));
}

filter_builder& filter_builder::emptiness(std::string_view name, std::string_view key) {
  auto path = path_of(key);
  if (!path) return *this;
  return append(binder_.emptiness(name, std::move(*path), std::nullopt),
                object_of(name, object_of("key", quoted_text(key))));
}

filter_builder& filter_builder::has_id(std::vector<std::string> ids) {
  if (!passes(binder_.count({.conditions = 1, .values = ids.size()}))) return *this;
  for (const auto& id : ids)
    if (!passes(point_id::parse(id))) return *this;
  std::string json;
  json_writer(json).begin_object().member("has_id", ids).end_object();
  return append(binder_.ids(std::move(ids)), json);
}

filter_builder& filter_builder::has_vector(std::string_view name) {
  if (!passes(binder_.count({.conditions = 1})) || !is_text("has_vector", name)) return *this;
  return append(binder_.has_vector(name), object_of("has_vector", quoted_text(name)));
}

filter_builder& filter_builder::condition(const json_value& json) {
  if (error_) return *this;
  auto one = filter_reader(binder_).read_one(json, open_.size(), open_.back().clauses.must.size());
  return passes(one) ? append(std::move(*one), json.to_text()) : *this;
}

filter_builder& filter_builder::add(const filter& part) {
  if ((part.matches_all() && open_.back().clause == 0) || !passes(binder_.count({.conditions = 1}))) return *this;
  auto one = binder_.include(part, open_.size());
  return passes(one) ? append(std::move(*one), part.json()) : *this;
}

filter_builder& filter_builder::begin_group() {
  if (passes(binder_.count({.depth = open_.size() + 1, .conditions = 1}))) open_.emplace_back();
  return *this;
}

std::string filter_builder::close(group& done) {
  constexpr std::array<std::string_view, min_should_clause> names{"must", "should", "must_not"};
  for (const auto list : clause_lists) put_cheap_first(done.clauses.*list);
  std::string json;
  json_writer w(json);
  w.begin_object();
  for (std::size_t i = 0; i < names.size(); ++i)
    if (!done.json[i].empty()) w.member_raw(names[i], '[' + done.json[i] + ']');
  if (done.clauses.min_count != 0) {
    w.key("min_should").begin_object().member_raw("conditions", '[' + done.json[min_should_clause] + ']');
    w.member("min_count", done.clauses.min_count).end_object();
  }
  w.end_object();
  return json;
}

filter_builder& filter_builder::end() {
  if (!error_ && open_.size() == 1) error_ = failure::internal("a filter ends a group that it has not begun");
  if (error_) return *this;
  auto done = std::move(open_.back());
  open_.pop_back();
  const auto json = close(done);
  return append(group_condition{std::make_shared<const filter_clauses>(std::move(done.clauses))}, json);
}

result<filter> filter_builder::build() {
  if (!passes(binder_.count({.depth = 1}))) return *error_;
  if (open_.size() != 1) return failure::internal("a filter has a group without an end");
  const auto json = close(open_.front());
  return binder_.finish(std::move(open_.front().clauses), json);
}

}  // namespace waggle
