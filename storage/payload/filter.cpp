#include "storage/payload/filter.hpp"

#include <algorithm>
#include <map>

#include "storage/payload/filter_reader.hpp"
#include "storage/payload/id_hash.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {
namespace {

/// The row under test, parsed when the first condition asks for its payload.
class tested_row {
 public:
  tested_row(std::string_view id, std::string_view payload, bool padded, const point_vectors& vectors)
      : id_(id), text_(payload), vectors_(vectors), padded_(padded) {}
  const std::string_view* id() const { return &id_; }
  const point_vectors* vectors() const { return &vectors_; }
  const json_value& payload() {
    if (!read_) read();
    return payload_;
  }
  bool broken() const { return broken_; }

 private:
  void read() {
    // One row is parsed at a time on a thread, and nothing of it outlives `matches`.
    thread_local json_parser parser;
    read_ = true;
    if (text_.empty()) return;
    count_payloads_parsed(1);
    const auto parsed = padded_ ? parser.parse_padded(text_) : parser.parse(text_);
    if (parsed)
      payload_ = *parsed;
    else
      broken_ = true;
  }
  std::string_view id_;
  std::string_view text_;
  const point_vectors& vectors_;
  bool padded_;
  bool read_ = false;
  bool broken_ = false;
  json_value payload_;
};

/// An element of an array under `nested`: a payload without an id.
class element {
 public:
  explicit element(const json_value& value) : value_(value) {}
  const std::string_view* id() const { return nullptr; }
  const point_vectors* vectors() const { return nullptr; }
  const json_value& payload() const { return value_; }

 private:
  const json_value& value_;
};

std::uint64_t count_of(const json_value& value) {
  if (value.is_null()) return 0;
  return value.is_array() ? value.size() : 1;
}

/// The tokens of one row's strings, so that many text conditions split each string once.
class row_tokens {
 public:
  /// `text` is a string of the parsed payload, which its address identifies.
  const std::vector<std::string>& of(std::string_view text, const tokenizer& split) {
    auto& [by, tokens] = known_[text.data()];
    if (!by || !(*by == split)) tokens = split(text);
    by = &split;
    return tokens;
  }

 private:
  std::map<const char*, std::pair<const tokenizer*, std::vector<std::string>>> known_;
};

/// Asks conditions about a `tested_row` or an `element`.
template <class Subject>
class question {
 public:
  question(Subject& subject, row_tokens& tokens) : subject_(subject), tokens_(tokens) {}

  bool holds(const filter_clauses& clauses) {
    const auto check = [this](const filter_condition& c) { return std::visit(*this, c); };
    if (!std::all_of(clauses.must.begin(), clauses.must.end(), check)) return false;
    if (std::any_of(clauses.must_not.begin(), clauses.must_not.end(), check)) return false;
    if (!clauses.should.empty() && !std::any_of(clauses.should.begin(), clauses.should.end(), check)) return false;
    std::uint64_t missing = clauses.min_count;
    for (auto at = clauses.min_should.begin(); missing > 0 && at != clauses.min_should.end(); ++at)
      if (check(*at)) --missing;
    return missing == 0;
  }

  bool operator()(const id_condition& c) {
    const auto* id = subject_.id();
    if (id && c.any_uuid_spelling)
      if (const auto uuid = canonical_uuid(*id)) return std::binary_search(c.ids.begin(), c.ids.end(), *uuid);
    return id && std::binary_search(c.ids.begin(), c.ids.end(), *id, std::less<>{});
  }
  bool operator()(const slice_condition& c) { return subject_.id() && slice_hash(*subject_.id()) % c.total == c.index; }
  bool operator()(const vector_condition& c) {
    const auto* vectors = subject_.vectors();
    return vectors && ((c.is_default && vectors->has_default()) || vectors->find(c.name));
  }
  bool operator()(const value_condition& c) {
    if (const auto* words = std::get_if<has_words>(&c.test)) {
      if (!words->across_values)
        return any_value(c.path, [&](const json_value& value) { return value.is_string() && words->holds_for(tokens_.of(value.as_string(), words->tokens)); });
      has_words::progress found(*words);
      return any_value(c.path, [&](const json_value& value) { return value.is_string() && found.add(tokens_.of(value.as_string(), words->tokens)); });
    }
    return std::visit([&](const auto& test) { return any_value(c.path, [&](const json_value& value) { return test.holds(value); }); }, c.test);
  }
  bool operator()(const count_condition& c) {
    bool reached = false;
    const bool held = c.path.any(subject_.payload(), [&](const json_value& value) {
      reached = true;
      return c.range.hold(count_of(value));
    });
    return held || (!reached && c.range.hold(0));
  }
  bool operator()(const empty_condition& c) {
    return presence_is(!c.wanted, c.path, [](const json_value& value) {
      return !value.is_null() && !(value.is_array() && value.as_array().begin() == value.as_array().end());
    });
  }
  bool operator()(const null_condition& c) {
    const auto null = [](const json_value& value) { return value.is_null(); };
    return presence_is(c.wanted, c.path, [&](const json_value& v) { return any_element(v, null); });
  }
  bool operator()(const element_condition& c) {
    return c.path.any(subject_.payload(), [&](const json_value& value) {
      if (!value.is_object()) return false;
      element inner(value);
      return question<element>(inner, tokens_).holds(*c.clauses);
    });
  }
  bool operator()(const group_condition& c) { return holds(*c.clauses); }

 private:
  template <class Test>
  bool any_value(const payload_path& path, const Test& test) {
    return path.any(subject_.payload(), [&](const json_value& value) { return any_element(value, test); });
  }
  /// `wanted`: some value passes the test. Otherwise none does.
  template <class Test>
  bool presence_is(bool wanted, const payload_path& path, const Test& test) {
    return path.any(subject_.payload(), test) == wanted;
  }

  Subject& subject_;
  row_tokens& tokens_;
};

}  // namespace

result<filter> filter::parse(const json_value& json, tokenizer tokens, std::string_view vector_name) {
  return parse(json, filter_context{std::move(tokens), std::string(vector_name)});
}

result<filter> filter::parse(const json_value& json, const filter_context& context) {
  if (json.missing()) return filter();
  filter_binder binder(context);
  auto clauses = filter_reader(binder).read(json);
  if (!clauses) return clauses.error();
  return binder.finish(std::move(*clauses), json.to_text());
}

const filter_clauses* filter::clauses() const { return bound_ ? &bound_->clauses : nullptr; }

bool filter::matches(std::string_view id, std::string_view payload, bool padded, const point_vectors& vectors) const {
  if (!bound_) return true;
  tested_row subject(id, payload, padded, vectors);
  row_tokens tokens;
  return question<tested_row>(subject, tokens).holds(bound_->clauses) && !subject.broken();
}

const std::vector<std::string>* filter::has_id_bound() const {
  if (!bound_) return nullptr;
  for (const auto& condition : bound_->clauses.must)
    if (const auto* ids = std::get_if<id_condition>(&condition); ids && !ids->any_uuid_spelling) return &ids->ids;
  return nullptr;
}

}  // namespace waggle
