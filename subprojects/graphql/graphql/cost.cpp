#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "graphql/validation.hpp"

namespace waggle::graphql {
namespace {

struct extent {
  double cost = 0;  ///< a document of 64 KiB can stand for more fields than an integer counts
  std::size_t depth = 0;
  std::size_t introspection_depth = 0;
  std::size_t fields = 0;  ///< of the first level
};

class measurer {
 public:
  measurer(const schema& types, const document& request, const variable_values* variables)
      : types_(types), request_(request), variables_(variables) {}

  extent measure(const std::vector<selection>& all, const type_definition& of) {
    extent sum;
    for (const auto& one : all) {
      const auto part = one.is == selection::kind::field             ? measure_field(one, of)
                        : one.is == selection::kind::inline_fragment ? measure(one.selections, of)
                                                                     : measure_spread(one, of);
      sum.cost += part.cost;
      sum.fields += part.fields;
      sum.depth = std::max(sum.depth, part.depth);
      sum.introspection_depth = std::max(sum.introspection_depth, part.introspection_depth);
    }
    return sum;
  }

 private:
  extent measure_field(const selection& one, const type_definition& of) {
    const auto& definition = *types_.field(of, one.name);
    auto below = measure(one.selections, types_.named(definition.type));
    below.cost = 1 + below.cost * multiplier(one, definition);
    below.fields = 1;
    auto& depth = is_introspection(one.name) ? below.introspection_depth : below.depth;
    depth = 1 + below.depth;
    if (is_introspection(one.name)) below.depth = 0;
    return below;
  }

  /// Each fragment once: it may stand for itself many times.
  extent measure_spread(const selection& one, const type_definition& of) {
    const auto* target = request_.find_fragment(one.name);
    if (const auto known = fragments_.find(target); known != fragments_.end()) return known->second;
    return fragments_[target] = measure(target->selections, of);
  }

  double multiplier(const selection& one, const field_definition& definition) const {
    if (!variables_ || definition.arguments.empty() || one.selections.empty()) return 1;
    const auto arguments = input_reader(types_, *variables_).read(one.arguments, definition.arguments, one.name, one.at);
    if (!arguments) return 1;  // it is refused before it is carried out
    const auto* limit = arguments->member("limit");
    if (const auto* object = arguments->member("input"); !limit && object) limit = object->member("limit");
    double items = 0;
    if (limit) std::from_chars(limit->json.data(), limit->json.data() + limit->json.size(), items);
    return std::max(1.0, items / 10);
  }

  const schema& types_;
  const document& request_;
  const variable_values* variables_;
  std::map<const fragment*, extent> fragments_;
};

/// All selections of one object of the answer, wherever in the document they stand.
using selection_lists = std::vector<const std::vector<selection>*>;

class merge_checker {
 public:
  explicit merge_checker(const document& request) : request_(request) {}

  const selection* conflict(const selection_lists& lists) const {
    std::map<std::string_view, same_name> by_name;
    std::set<const fragment*> seen;
    for (const auto* list : lists)
      if (const auto* found = collect(*list, by_name, seen)) return found;
    for (const auto& [name, fields] : by_name)
      if (const auto* found = fields.below.empty() ? nullptr : conflict(fields.below)) return found;
    return nullptr;
  }

 private:
  struct same_name {
    const selection* first = nullptr;
    selection_lists below;
  };

  const selection* collect(const std::vector<selection>& list, std::map<std::string_view, same_name>& by_name,
                           std::set<const fragment*>& seen) const {
    for (const auto& one : list) {
      const selection* found = nullptr;
      if (one.is == selection::kind::inline_fragment) {
        found = collect(one.selections, by_name, seen);
      } else if (one.is == selection::kind::spread) {
        const auto* target = request_.find_fragment(one.name);
        if (seen.insert(target).second) found = collect(target->selections, by_name, seen);
      } else {
        auto& same = by_name[one.response_name()];
        if (!same.first) same.first = &one;
        if (same.first->name != one.name || !same_arguments(*same.first, one)) found = &one;
        if (!one.selections.empty()) same.below.push_back(&one.selections);
      }
      if (found) return found;
    }
    return nullptr;
  }

  static bool same_arguments(const selection& a, const selection& b) {
    return a.arguments.size() == b.arguments.size() && std::ranges::all_of(a.arguments, [&](const argument& one) {
      const auto other = std::ranges::find(b.arguments, one.name, &argument::name);
      return other != b.arguments.end() && other->given == one.given;
    });
  }

  const document& request_;
};

fault too_much(const char* what, std::size_t most, offset at) {
  return {"The operation is too " + std::string(what) + ": more than " + std::to_string(most), at};
}

}  // namespace

boost::system::result<void, fault> check_cost(const schema& types, const document& request, const operation& of,
                                              const variable_values* variables, const request_limits& limits) {
  const auto whole = measurer(types, request, variables).measure(of.selections, *types.root(of.kind));
  if (whole.fields > limits.root_fields_max)
    return fault{"The operation has more than " + std::to_string(limits.root_fields_max) + " root fields", of.at};
  if (whole.depth > limits.depth_max) return too_much("deep", limits.depth_max, of.at);
  if (whole.introspection_depth > limits.introspection_depth_max) return too_much("deep", limits.introspection_depth_max, of.at);
  if (whole.cost > static_cast<double>(limits.complexity_max)) return too_much("complex", limits.complexity_max, of.at);
  return {};
}

boost::system::result<void, fault> check_merging(const document& request, const operation& of) {
  const auto* found = merge_checker(request).conflict({&of.selections});
  if (!found) return {};
  return fault{"'" + found->response_name() + "' names two different fields or argument lists; give one of them an alias", found->at};
}

}  // namespace waggle::graphql
