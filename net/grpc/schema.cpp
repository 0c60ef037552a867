#include "net/grpc/schema.hpp"

#include <algorithm>
#include <charconv>
#include <span>
#include <stdexcept>
#include <utility>

namespace waggle::grpc {
namespace {

using word_list = std::span<const std::string_view>;

[[noreturn]] void wrong_notation(std::string_view word) {
  throw std::logic_error("gRPC schema: cannot read '" + std::string(word) + "'");
}

std::vector<std::string_view> split_at(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const auto end = std::min(text.find_first_of(separators), text.size());
    if (text.substr(0, end).find_first_not_of(" \n") != std::string_view::npos) parts.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

std::vector<std::string_view> words_of(std::string_view text) { return split_at(text, " \n"); }

template <class Value>
const Value* find_word(const std::map<std::string_view, Value>& known, std::string_view word) {
  const auto found = known.find(word);
  return found == known.end() ? nullptr : &found->second;
}

std::string snake_case(std::string_view name) {
  std::string out;
  for (const char c : name) {
    const bool capital = c >= 'A' && c <= 'Z';
    if (capital && !out.empty()) out += '_';
    out += capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return out;
}

void read_type(std::string_view word, field& f) {
  using enum cardinality;
  static const std::map<std::string_view, cardinality> prefixes = {
      {"?", optional}, {"|", oneof}, {"*", repeated}, {"%", map}};
  const auto* count = find_word(prefixes, word.substr(0, 1));
  f.count = count != nullptr ? *count : implicit;
  f.type_name = word.substr(count != nullptr ? 1 : 0);
}

void read_option(std::string_view word, field& f) {
  using enum placement;
  static const std::map<std::string_view, placement> places = {
      {"value", value}, {"flat", flat}, {"path", path}, {"query", query}, {"custom", custom}, {"ignored", ignored}};
  static const std::map<std::string_view, bool field::*> flags = {{"required", &field::required},
                                                                  {"fallback", &field::fallback},
                                                                  {"dense", &field::dense},
                                                                  {"always", &field::always}};
  if (word.starts_with('>'))
    f.member = word.substr(1);
  else if (const auto* place = find_word(places, word))
    f.place = *place;
  else if (const auto* flag = find_word(flags, word))
    f.*(*flag) = true;
  else
    wrong_notation(word);
}

/// NAME TYPE OPTION…
field read_field(word_list words) {
  if (words.size() < 2) wrong_notation(words.front());
  field f;
  f.name = f.member = words[0];
  read_type(words[1], f);
  for (const auto option : words.subspan(2)) read_option(option, f);
  return f;
}

void read_attribute(std::string_view word, message& m) {
  using enum custom_form;
  static const std::map<std::string_view, custom_form> forms = {{"@timestamp", timestamp},
                                                                {"@vector", vector},
                                                                {"@search", search},
                                                                {"@shard_keys", shard_keys},
                                                                {"@field_index", field_index},
                                                                {"@stopwords", stopwords},
                                                                {"@optimizer_status", optimizer_status}};
  constexpr std::string_view empty = "empty=";
  if (word == "bare")
    m.bare = true;
  else if (word == "tagged")
    m.tagged = true;
  else if (word.starts_with(empty))
    m.when_empty = word.substr(empty.size());
  else if (const auto* form = find_word(forms, word))
    m.custom = *form;
  else
    wrong_notation(word);
}

class notation_reader {
 public:
  void read(std::string_view notation) {
    for (const auto definition : split_at(notation, ";")) {
      const auto colon = std::min(definition.find(':'), definition.size());
      const auto head = words_of(definition.substr(0, colon));
      const auto rest = definition.substr(std::min(colon + 1, definition.size()));
      if (head.front() == "field")
        shared_[head.at(1)] = read_field(word_list(head).subspan(1));
      else if (head.front() == "enum")
        add_enumeration(head.at(1), rest);
      else
        add_message(head, rest);
    }
  }

  schema finish() && {
    for (auto& [name, m] : schema_.messages) {
      for (auto& f : m.fields) resolve(f);
      pair_twins(m);
    }
    return std::move(schema_);
  }

 private:
  void add_enumeration(std::string_view name, std::string_view values) {
    auto& added = schema_.enumerations[name];
    added.name = name;
    for (const auto word : words_of(values)) {
      const auto arrow = word.find('>');
      const bool renamed = arrow != std::string_view::npos;
      added.values.push_back({word.substr(0, arrow), renamed ? std::string(word.substr(arrow + 1)) : snake_case(word)});
    }
  }

  void add_message(word_list head, std::string_view fields) {
    const auto [at, is_new] = schema_.messages.try_emplace(head.front());
    auto& m = at->second;
    m.name = head.front();
    for (const auto attribute : head.subspan(1)) read_attribute(attribute, m);
    for (const auto text : split_at(fields, ",")) {
      const auto words = words_of(text);
      const auto* shared = words.size() == 2 ? find_word(shared_, words[1]) : nullptr;
      if (words.size() < 2) wrong_notation(text);
      auto f = shared != nullptr ? *shared : read_field(word_list(words).subspan(1));
      std::from_chars(words[0].begin(), words[0].end(), f.number);
      if (f.number == 0) wrong_notation(text);
      if (m.bare && f.place == placement::member) f.place = placement::value;
      m.fields.push_back(f);
    }
    if (!is_new || m.fields.size() > message::fields_max) wrong_notation(m.name);
  }

  void resolve(field& f) const {
    static const std::map<std::string_view, scalar> scalars = {
        {"bool", scalar::boolean},   {"int32", scalar::int32},   {"int64", scalar::int64},
        {"uint32", scalar::uint32},  {"uint64", scalar::uint64}, {"float", scalar::float32},
        {"double", scalar::float64}, {"string", scalar::text},   {"NullValue", scalar::null}};
    f.nested = find_word(schema_.messages, f.type_name);
    f.choices = find_word(schema_.enumerations, f.type_name);
    if (const auto* known = find_word(scalars, f.type_name))
      f.type = *known;
    else if (f.choices != nullptr)
      f.type = scalar::enumeration;
    else if (f.nested == nullptr)
      wrong_notation(f.type_name);
    if (f.nested != nullptr && f.count == cardinality::implicit) f.count = cardinality::optional;
  }

  static void pair_twins(message& m) {
    const auto may_pair = [](const field& f) { return f.place == placement::member && f.count != cardinality::oneof; };
    for (auto first = m.fields.begin(); first != m.fields.end(); ++first)
      for (auto second = first + 1; second != m.fields.end(); ++second) {
        if (first->member != second->member || !may_pair(*first) || !may_pair(*second)) continue;
        first->twin = &*second;
        second->is_twin = true;
      }
  }

  schema schema_;
  std::map<std::string_view, field> shared_;
};

}  // namespace

const schema& qdrant_schema() {
  static const schema whole = [] {
    notation_reader reader;
    for (const auto notation : {shared_notation, point_notation, query_notation, collection_notation})
      reader.read(notation);
    return std::move(reader).finish();
  }();
  return whole;
}

}  // namespace waggle::grpc
