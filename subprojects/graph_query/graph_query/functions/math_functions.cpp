#include <algorithm>
#include <cmath>
#include <numbers>

#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/temporal/calendar.hpp"
#include "graph_query/values/arithmetic.hpp"

namespace waggle::graph_query {
namespace {

template <auto Formula>
constexpr function of_one_number(std::string_view name) {
  return {name, {types::number}, types::floating, [](const invocation& in) {
            return value::floating(Formula(in[0].as_number()));
          }};
}

value absolute(const invocation& in) { return std::signbit(in[0].as_number()) ? negate(in[0]) : in[0]; }

value sign_of(const invocation& in) {
  return value::integer(in[0].as_number() > 0 ? 1 : in[0].as_number() < 0 ? -1 : 0);
}

/// Whether a magnitude goes up from `below`. `tie` compares it with the middle between that and the next.
bool rounds_away(std::string_view mode, bool is_negative, double below, std::partial_ordering tie) {
  if (mode == "UP" || mode == "DOWN") return mode == "UP";
  if (mode == "CEILING" || mode == "FLOOR") return is_negative == (mode == "FLOOR");
  if (mode == "HALF_UP" || mode == "HALF_DOWN") return std::is_gt(tie) || (std::is_eq(tie) && mode == "HALF_UP");
  if (mode != "HALF_EVEN")
    fail(errors::invalid_argument,
         "Unknown rounding mode '{}'; use UP, DOWN, CEILING, FLOOR, HALF_UP, HALF_DOWN or HALF_EVEN", mode);
  return std::is_gt(tie) || (std::is_eq(tie) && std::fmod(below, 2) != 0);
}

/// Without a mode, a tie goes up to a whole number, and away from zero at any other precision, as in Neo4j.
value rounded(const invocation& in) {
  const auto x = in[0].as_number();
  if (!std::isfinite(x)) return in[0];
  const auto precision = in.has(1) ? in_range("precision", in[1].as_integer(), -300, 300) : 0;
  if (precision == 0 && !in.has(2))
    return value::floating(x - std::floor(x) >= 0.5 ? std::floor(x) + 1 : std::floor(x));
  const auto scale = std::pow(10.0, static_cast<double>(precision));
  if (!(std::abs(x * scale) < 0x1p52)) return value::floating(x);
  // A number counts as the decimal to which it is nearest, so that 1.005 rounds as it is written.
  const auto nearest = std::round(std::abs(x) * scale);
  const auto below = nearest / scale > std::abs(x) ? nearest - 1 : nearest;
  const std::string_view mode = in.has(2) ? std::string_view(in[2].as_string()) : "HALF_UP";
  const bool away =
      rounds_away(mode, x < 0, below, std::abs(x) <=> (below + 0.5) / scale) && below / scale != std::abs(x);
  return value::floating(std::copysign((away ? below + 1 : below) / scale, x));
}

value random_fraction(const invocation& in) {
  return value::floating(static_cast<double>(in.env.random() >> 11) * 0x1p-53);
}

struct vector_sums {
  double dot = 0, left_squares = 0, right_squares = 0, distance_squared = 0;
};

vector_sums sums_of(const value_list& left, const value_list& right) {
  if (left.size() != right.size() || left.empty())
    fail(errors::invalid_argument, "Vectors need the same dimension of 1 or more, but have {} and {}", left.size(),
         right.size());
  vector_sums sums;
  for (std::size_t i = 0; i < left.size(); ++i) {
    for (const auto* component : {&left[i], &right[i]})
      if (!component->is_in(types::number) || !std::isfinite(component->as_number()))
        fail(errors::invalid_argument, "A vector holds finite numbers, but its element {} is none", i);
    const auto a = left[i].as_number();
    const auto b = right[i].as_number();
    sums.dot += a * b;
    sums.left_squares += a * a;
    sums.right_squares += b * b;
    sums.distance_squared += (a - b) * (a - b);
  }
  return sums;
}

/// Both similarities are scaled to the range from 0 to 1, as drivers expect.
value cosine_similarity(const invocation& in) {
  const auto sums = sums_of(in[0].as_list(), in[1].as_list());
  const auto norms = std::sqrt(sums.left_squares) * std::sqrt(sums.right_squares);
  if (norms == 0 || !std::isfinite(norms))
    fail(errors::invalid_argument, "A cosine needs vectors of a finite length above 0");
  return value::floating(std::clamp((1 + sums.dot / norms) / 2, 0.0, 1.0));
}

value euclidean_similarity(const invocation& in) {
  return value::floating(1 / (1 + sums_of(in[0].as_list(), in[1].as_list()).distance_squared));
}

constexpr auto math_table = std::to_array<function>({
    {"abs", {types::number}, types::number, absolute},
    {"sign", {types::number}, types::integer, sign_of},
    {"round", {types::number, types::integer, types::string}, types::floating, rounded, 2},
    {"rand", {}, types::floating, random_fraction, 0, behaviour::varies},
    {"e", {}, types::floating, [](const invocation&) { return value::floating(std::numbers::e); }},
    {"pi", {}, types::floating, [](const invocation&) { return value::floating(std::numbers::pi); }},
    {"isNaN",
     {types::number},
     types::boolean,
     [](const invocation& in) { return value::boolean(std::isnan(in[0].as_number())); }},
    {"atan2",
     {types::number, types::number},
     types::floating,
     [](const invocation& in) { return value::floating(std::atan2(in[0].as_number(), in[1].as_number())); }},
    {"vector.similarity.cosine", {types::list, types::list}, types::floating, cosine_similarity},
    {"vector.similarity.euclidean", {types::list, types::list}, types::floating, euclidean_similarity},
    of_one_number<[](double x) { return std::ceil(x); }>("ceil"),
    of_one_number<[](double x) { return std::floor(x); }>("floor"),
    of_one_number<[](double x) { return std::sqrt(x); }>("sqrt"),
    of_one_number<[](double x) { return std::exp(x); }>("exp"),
    of_one_number<[](double x) { return std::log(x); }>("log"),
    of_one_number<[](double x) { return std::log10(x); }>("log10"),
    of_one_number<[](double x) { return std::sin(x); }>("sin"),
    of_one_number<[](double x) { return std::cos(x); }>("cos"),
    of_one_number<[](double x) { return std::tan(x); }>("tan"),
    of_one_number<[](double x) { return 1 / std::tan(x); }>("cot"),
    of_one_number<[](double x) { return std::asin(x); }>("asin"),
    of_one_number<[](double x) { return std::acos(x); }>("acos"),
    of_one_number<[](double x) { return std::atan(x); }>("atan"),
    of_one_number<[](double x) { return (1 - std::cos(x)) / 2; }>("haversin"),
    of_one_number<[](double x) { return x * (180 / std::numbers::pi); }>("degrees"),
    of_one_number<[](double x) { return x * (std::numbers::pi / 180); }>("radians"),
});

}  // namespace

std::span<const function> math_functions() { return math_table; }

}  // namespace waggle::graph_query
