#include "actors/operations/formula.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <vector>

#include "actors/operations/known_members.hpp"
#include "base/datetime.hpp"
#include "storage/payload/filter.hpp"
#include "storage/payload/filter_builder.hpp"
#include "storage/payload/filter_tree.hpp"
#include "storage/payload/geo.hpp"
#include "storage/payload/path.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/shard/indexed_values.hpp"

namespace waggle::ops {
namespace {

enum class act { constant, score, key, condition, sum, mult, neg, abs, div, sqrt, pow, exp, log10, ln,
                 geo_distance, datetime_key, lin_decay, exp_decay, gauss_decay, max, min, acosh };

constexpr std::size_t expressions_max = 1000;

/// Operations of one operand, and those whose operands are a list.
constexpr std::array<std::pair<std::string_view, act>, 11> simple_acts = {{{"sum", act::sum}, {"mult", act::mult}, {"neg", act::neg},
    {"abs", act::abs}, {"sqrt", act::sqrt}, {"exp", act::exp}, {"log10", act::log10}, {"ln", act::ln},
    {"max", act::max}, {"min", act::min}, {"acosh", act::acosh}}};
constexpr std::array<std::pair<std::string_view, act>, 3> decay_acts = {{{"lin_decay", act::lin_decay}, {"exp_decay", act::exp_decay},
    {"gauss_decay", act::gauss_decay}}};

constexpr std::array<std::string_view, 19> operator_names = {"sum", "mult", "neg", "abs", "sqrt", "exp", "log10", "ln", "div", "pow",
    "lin_decay", "exp_decay", "gauss_decay", "geo_distance", "datetime", "datetime_key", "max", "min", "acosh"};

failure bad(std::string_view reason) { return failure::validation("formula", reason); }

}  // namespace

struct expression {
  act what = act::constant;
  double number = 0;                 ///< a constant; of a decay: its value at the distance `scale`
  double scale = 1;
  geo_point origin;
  std::size_t source = 0;            ///< of a score
  std::optional<payload_path> key;
  std::string name;                  ///< of the key
  std::optional<double> otherwise;   ///< where there is no such score or value; of a division: by zero
  filter holds;                      ///< of a condition
  std::vector<expression> parts;
};

namespace {

/// Seconds since 1970.
std::optional<double> seconds_in(const json_value& value) {
  const auto time = value.is_string() ? parse_instant(value.as_string()) : std::nullopt;
  if (!time) return std::nullopt;
  return static_cast<double>(time->unix_seconds) + static_cast<double>(time->nanoseconds) / 1e9;
}

/// The number that an expression with a key makes of a payload's value or of its default. None: the value is of another type.
std::optional<double> number_in(const expression& e, const json_value& value) {
  if (e.what == act::datetime_key) return seconds_in(value);
  if (e.what == act::key) return value.is_number() ? std::optional(value.as_double()) : std::nullopt;
  const auto place = read_place(value);
  return place ? std::optional(haversine_m(e.origin, *place)) : std::nullopt;
}

class formula_reader {
 public:
  formula_reader(const json_value& defaults, const filter_context& filters) : defaults_(defaults), filters_(filters) {}

  result<expression> read(const json_value& json) {
    if (++count_ > expressions_max) return bad("has too many expressions");
    expression e;
    if (json.is_number()) {
      e.number = json.as_double();
      return e;
    }
    if (json.is_string()) return read_variable(json.as_string());
    if (!json.is_object()) return bad("must be a number, a name or an object");
    if (std::ranges::count_if(operator_names, [&json](std::string_view name) { return !json[name].missing(); }) > 1)
      return bad("has two operators in one object; nest one in the other");
    for (const auto& [name, what] : simple_acts)
      if (json[name].present()) return read_simple(what, json[name]);
    if (const auto d = json["div"]; d.present()) return read_pair(act::div, d["left"], d["right"], d["by_zero_default"]);
    if (const auto p = json["pow"]; p.present()) return read_pair(act::pow, p["base"], p["exponent"], {});
    for (const auto& [name, what] : decay_acts)
      if (json[name].present()) return read_decay(what, json[name]);
    if (const auto geo = json["geo_distance"]; geo.present()) return read_geo_distance(geo);
    if (const auto key = json["datetime_key"]; key.present()) {
      if (!key.is_string()) return bad("datetime_key takes a payload key");
      e.what = act::datetime_key;
      return with_key(std::move(e), key.as_string());
    }
    if (const auto text = json["datetime"]; text.present()) {
      const auto seconds = seconds_in(text);
      if (!seconds) return bad("datetime takes a time such as 2026-01-31T12:00:00Z");
      e.number = *seconds;
      return e;
    }
    return read_condition(json);
  }

 private:
  result<expression> read_variable(std::string_view name) {
    expression e;
    if (const auto value = defaults_[name]; value.is_number()) e.otherwise = value.as_double();
    if (name.starts_with("$score")) {
      e.what = act::score;
      auto index = name.substr(6);
      if (index.empty()) return e;
      const auto* end = index.data() + index.size() - 1;
      const auto [at, error] = std::from_chars(index.data() + 1, end, e.source);
      if (index.size() < 3 || index.front() != '[' || *end != ']' || error != std::errc{} || at != end)
        return bad("knows $score and $score[0], $score[1], …");
      return e;
    }
    e.what = act::key;
    return with_key(std::move(e), name);
  }

  result<expression> with_key(expression e, std::string_view name) {
    auto key = payload_path::parse(name, "formula");
    if (!key) return key.error();
    e.key = std::move(*key);
    e.name = name;
    e.otherwise = number_in(e, defaults_[name]);
    return e;
  }

  result<expression> read_geo_distance(const json_value& json) {
    const auto origin = read_place(json["origin"]);
    if (!origin || !json["to"].is_string()) return bad("geo_distance takes an `origin` with lat and lon, and a payload key `to`");
    expression e;
    e.what = act::geo_distance;
    e.origin = *origin;
    return with_key(std::move(e), json["to"].as_string());
  }

  result<expression> read_decay(act what, const json_value& json) {
    if (auto known = only_members(json, "decay", {"x", "target", "scale", "midpoint"}); !known) return known.error();
    const auto number = [&json](std::string_view name, double otherwise) {
      return json[name].missing() ? otherwise : json[name].is_number() ? json[name].as_double() : std::nan("");
    };
    expression e;
    e.what = what;
    e.scale = number("scale", 1);
    e.number = number("midpoint", 0.5);
    if (!(e.scale > 0)) return bad("the scale of a decay must be a positive number");
    if (what == act::lin_decay ? !(e.number >= 0 && e.number <= 1) : !(e.number > 0 && e.number < 1))
      return bad("the midpoint of a decay must be between 0 and 1");
    if (json["x"].missing()) return bad("a decay needs `x`");
    auto with_x = add(std::move(e), json["x"]);
    return with_x && !json["target"].missing() ? add(std::move(*with_x), json["target"]) : with_x;
  }

  result<expression> read_simple(act what, const json_value& operands) {
    expression e;
    e.what = what;
    const bool extreme = what == act::max || what == act::min;
    if (extreme && (!operands.is_array() || operands.size() == 0)) return bad("max and min take a non-empty array");
    const bool list = extreme || what == act::sum || what == act::mult;
    if (list && !operands.is_array()) return bad("sum and mult take an array");
    if (!list) return add(std::move(e), operands);
    for (const auto element : operands.as_array()) {
      auto part = read(json_value(element));
      if (!part) return part;
      e.parts.push_back(std::move(*part));
    }
    return e;
  }

  result<expression> read_pair(act what, const json_value& left, const json_value& right, const json_value& otherwise) {
    expression e;
    e.what = what;
    if (!otherwise.missing() && !otherwise.is_number()) return bad("by_zero_default must be a number");
    if (otherwise.is_number()) e.otherwise = otherwise.as_double();
    auto first = add(std::move(e), left);
    return first ? add(std::move(*first), right) : first;
  }

  result<expression> add(expression e, const json_value& operand) {
    auto part = read(operand);
    if (!part) return part;
    e.parts.push_back(std::move(*part));
    return e;
  }

  result<expression> read_condition(const json_value& json) {
    auto holds = filter_builder(filters_).condition(json).build();
    if (!holds && holds.error().code == ec::validation_error) return bad("has an object that is neither an operator nor a valid condition (" + holds.error().message + ")");
    if (!holds) return holds.error();
    expression e;
    e.what = act::condition;
    e.holds = std::move(*holds);
    return e;
  }

  json_value defaults_;
  const filter_context& filters_;
  std::size_t count_ = 0;
};

/// One point's values.
class calculator {
 public:
  calculator(const row_fields& row, std::span<const std::optional<float>> scores, const row_run* run) : row_(row), scores_(scores), indexed_(run, row.seq) {}

  /// NaN where something is missing: `missing` says so.
  double value(const expression& e) {
    const auto part = [&](std::size_t i) { return value(e.parts[i]); };
    switch (e.what) {
      case act::constant: return e.number;
      case act::score: {
        const bool found = e.source < scores_.size() && scores_[e.source];
        return found ? *scores_[e.source] : e.otherwise.value_or(0);
      }
      case act::key:
      case act::geo_distance:
      case act::datetime_key: return of_key(e);
      case act::condition: return holds(e.holds) ? 1 : 0;
      case act::sum: {
        double sum = 0;
        for (const auto& p : e.parts) sum += value(p);
        return sum;
      }
      case act::mult: {
        double product = 1;
        for (const auto& p : e.parts) {
          const double factor = value(p);
          if (factor == 0) return 0;  // so a condition can guard a key that some points lack
          product *= factor;
        }
        return product;
      }
      case act::max:
      case act::min: return extreme(e);
      case act::acosh: return std::acosh(part(0));
      case act::neg: return -part(0);
      case act::abs: return std::abs(part(0));
      case act::div: {
        const double left = part(0);
        if (left == 0) return 0;
        const double right = part(1);
        return right == 0 && e.otherwise ? *e.otherwise : left / right;
      }
      case act::sqrt: return std::sqrt(part(0));
      case act::pow: {
        const double base = part(0), exponent = part(1);
        return std::pow(base, exponent);
      }
      case act::exp: return std::exp(part(0));
      case act::log10: return std::log10(part(0));
      case act::ln: return std::log(part(0));
      case act::lin_decay:
      case act::exp_decay:
      case act::gauss_decay: return decay(e);
    }
    return 0;
  }
  const expression* missing() const { return missing_; }

 private:
  /// An operand that is no finite number fails the formula, even if another one would win.
  double extreme(const expression& e) {
    double best = std::nan("");
    for (const auto& part : e.parts) {
      const double one = value(part);
      if (!std::isfinite(one)) return one;
      best = e.what == act::max ? std::fmax(best, one) : std::fmin(best, one);
    }
    return best;
  }

  /// 1 at the target, and the midpoint at the distance `scale` from it.
  double decay(const expression& e) {
    const double x = value(e.parts[0]), target = e.parts.size() > 1 ? value(e.parts[1]) : 0;
    const double distance = std::abs(x - target) / e.scale;
    if (e.what == act::lin_decay) return std::max(1 - (1 - e.number) * distance, 0.0);
    return std::pow(e.number, e.what == act::exp_decay ? distance : distance * distance);
  }

  /// Valid until the next call. None for a value that is too large to stay in a thread's parser.
  static std::optional<json_value> parse_indexed(const indexed_values::found& from, std::uint32_t ordinal) {
    constexpr std::size_t text_max = 1024;
    thread_local json_parser parser;
    const auto text = from.column->text(ordinal);
    if (text.size() > text_max) return std::nullopt;
    const auto parsed = parser.parse_padded(text);
    return parsed ? std::optional(*parsed) : std::nullopt;
  }

  /// None unless the filter is one match, range or area of an indexed key.
  std::optional<bool> holds_by_index(const filter_clauses& all) {
    const bool single = all.must.size() == 1 && all.should.empty() && all.must_not.empty() && all.min_count == 0;
    const auto* condition = single ? std::get_if<value_condition>(&all.must.front()) : nullptr;
    const auto found = condition && value_column::is_looked_up(condition->test) ? indexed_.at(condition->path) : std::nullopt;
    if (!found) return std::nullopt;
    for (const auto ordinal : found->ordinals) {
      const auto one = parse_indexed(*found, ordinal);
      if (!one) return std::nullopt;
      if (std::visit([&](const auto& test) { return test.holds(*one); }, condition->test)) return true;
    }
    return false;
  }

  bool holds(const filter& condition) {
    if (const auto known = condition.matches_all() ? std::nullopt : holds_by_index(*condition.clauses())) return *known;
    return condition.matches(row_.id, row_.payload, false, row_.vectors);
  }

  double of_key(const expression& e) {
    auto found = number_at(e);
    if (!found) found = e.otherwise;
    if (!found && !missing_) missing_ = &e;
    return found.value_or(std::nan(""));
  }

  /// An array counts with its first element, which an index of several values cannot tell.
  std::optional<double> number_at(const expression& e) {
    const auto found = root_.present() ? std::nullopt : indexed_.at(*e.key);
    if (found && found->ordinals.empty()) return std::nullopt;
    const auto only = found && found->ordinals.size() == 1 ? parse_indexed(*found, found->ordinals.front()) : std::nullopt;
    return only ? number_in(e, *only) : of_payload(e);
  }

  std::optional<double> of_payload(const expression& e) {
    if (!root_.present() && !row_.payload.empty()) {
      count_payloads_parsed(1);
      if (const auto root = parser_.parse(row_.payload)) root_ = *root;
    }
    std::optional<double> found;
    e.key->any(root_, [&](const json_value& v) {
      const bool first = v.is_array() && v.size() > 0;
      const json_value one = first ? json_value(*v.as_array().begin()) : v;
      found = number_in(e, one);
      return found.has_value();
    });
    return found;
  }

  const row_fields& row_;
  std::span<const std::optional<float>> scores_;
  indexed_values indexed_;
  json_parser parser_;
  json_value root_;
  const expression* missing_ = nullptr;
};

}  // namespace

result<formula> formula::parse(const json_value& query, const filter_context& filters) {
  const auto defaults = query["defaults"];
  if (!defaults.missing() && !defaults.is_object()) return failure::validation("defaults", "must be an object");
  auto root = formula_reader(defaults, filters).read(query["formula"]);
  if (!root) return root.error();
  formula f;
  f.root_ = std::make_shared<const expression>(std::move(*root));
  return f;
}

void formula::each_input(const std::function<void(const payload_path&, index_use)>& key, const std::function<void(const filter&)>& condition) const {
  const std::function<void(const expression&)> visit = [&](const expression& e) {
    if (e.what == act::condition) condition(e.holds);
    if (e.key) key(*e.key, e.what == act::key ? index_use::number : e.what == act::geo_distance ? index_use::geo : index_use::time);
    for (const auto& part : e.parts) visit(part);
  };
  visit(*root_);
}

result<float> formula::value(const row_fields& row, std::span<const std::optional<float>> scores, const row_run* run) const {
  calculator c(row, scores, run);
  const auto score = static_cast<float>(c.value(*root_));
  if (const auto* e = c.missing()) {
    const std::string wanted = e->what == act::key ? "a number" : e->what == act::geo_distance ? "a geo point" : "a datetime";
    return bad("needs " + wanted + " at `" + e->name + "`, where point " + std::string(row.id) + " has none or another type; give " + wanted + " in `defaults`");
  }
  if (!std::isfinite(score)) return bad("gives no finite number for point " + std::string(row.id) + "; check its divisions, roots and logarithms");
  return score;
}

}  // namespace waggle::ops
