// A Filter message, built as a filter.
#include <bit>

#include "net/grpc/typed_values.hpp"
#include "storage/payload/filter_builder.hpp"

namespace waggle::grpc {
namespace {

std::vector<match_value> listed_values(const field_value& list) {
  std::vector<match_value> values;
  if (list.is("strings"))
    list.each([&values](const field_value& one) { values.emplace_back(one.bytes); });
  else
    list.each_integer([&values](std::uint64_t bits) { values.emplace_back(static_cast<std::int64_t>(bits)); });
  return values;
}

bounds<double> bounds_of(const field_value& range) {
  bounds<double> within;
  range.read([&within](message_fields& m) {
    const auto bound = [&m](std::string_view name) {
      const auto given = m.take(name);
      return given ? std::optional(std::bit_cast<double>(given.bits)) : std::nullopt;
    };
    within = {bound("gt"), bound("gte"), bound("lt"), bound("lte")};
  });
  return within;
}

class filter_decoder {
 public:
  explicit filter_decoder(const filter_context& collection) : builder_(collection) {}

  filter decode(const field_value& given) {
    add_clauses(given);
    return expect(builder_.build());
  }

 private:
  void add_clauses(const field_value& given) {
    given.read([this](message_fields& m) {
      add_conditions(m.take("must"));
      builder_.should();
      add_conditions(m.take("should"));
      builder_.must_not();
      add_conditions(m.take("must_not"));
      m.take("min_should").read([this](message_fields& some) {
        builder_.min_should(some.take("min_count").bits);
        add_conditions(some.take("conditions"));
      });
    });
  }

  void add_conditions(const field_value& list) {
    list.each([this](const field_value& condition) {
      expect(!condition.bytes.empty());
      if (!add_typed(condition.only())) builder_.condition(json_parts().translate(condition));
    });
  }

  // These return false, and add nothing, if only the filter's parser knows the condition.

  bool add_typed(const field_value& choice) {
    if (choice.is("field")) return add_field(choice);
    if (choice.is("has_id")) {
      builder_.has_id(ids_of(choice.only()));
    } else if (choice.is("has_vector")) {
      builder_.has_vector(choice.only().bytes);
    } else if (choice.is("is_empty")) {
      builder_.is_empty(choice.only().bytes);
    } else if (choice.is("is_null")) {
      builder_.is_null(choice.only().bytes);
    } else if (choice.is("filter") && !choice.bytes.empty()) {
      builder_.begin_group();
      add_clauses(choice);
      builder_.end();
    } else {
      return false;
    }
    return true;
  }

  bool add_field(const field_value& condition) {
    message_fields m(*condition.definition->nested, condition.bytes);
    const auto key = m.take("key").bytes;
    const auto test = m.take_any();
    if (m.take_any() || test.bytes.empty()) return false;
    if (test.is("match")) return add_match(key, test.only());
    if (!test.is("range")) return false;
    builder_.range(key, bounds_of(test));
    return true;
  }

  bool add_match(std::string_view key, const field_value& choice) {
    if (choice.is("keyword"))
      builder_.match(key, choice.bytes);
    else if (choice.is("integer"))
      builder_.match(key, static_cast<std::int64_t>(choice.bits));
    else if (choice.is("boolean"))
      builder_.match(key, choice.bits != 0);
    else if (choice.is("keywords") || choice.is("integers"))
      builder_.match_any(key, listed_values(choice.only()));
    else if (choice.is("except_keywords") || choice.is("except_integers"))
      builder_.match_except(key, listed_values(choice.only()));
    else if (choice.is("text"))
      builder_.match_text(key, choice.bytes, has_words::mode::every);
    else
      return false;
    return true;
  }

  filter_builder builder_;
};

}  // namespace

filter filter_of(const field_value& given, const filter_context& collection) {
  return given.bytes.empty() ? filter() : filter_decoder(collection).decode(given);
}

}  // namespace waggle::grpc
