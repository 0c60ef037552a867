// One walk over each definition; what an operation's fragments need of variables is put together afterwards.
#include "graphql/validation.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace waggle::graphql {
namespace {

class validator {
 public:
  validator(const schema& types, const document& request, const request_limits& limits)
      : types_(types), request_(request), limits_(limits), reader_(types, [this](const variable_use& use) { uses_->push_back(use); }) {}

  std::vector<fault> run() {
    if (request_.operations.size() + request_.fragments.size() > limits_.definitions_max) {
      refuse("The document has more than " + std::to_string(limits_.definitions_max) + " definitions", 0);
      return std::move(faults_);
    }
    check_names();
    for (const auto& one : request_.fragments) check_fragment(one);
    if (!check_cycles()) return std::move(faults_);
    for (const auto& one : request_.operations) check_operation(one);
    for (const auto& one : request_.fragments)
      if (!reached_.contains(one.name)) refuse("Fragment '" + one.name + "' is not used", one.at);
    check_totals();
    return std::move(faults_);
  }

 private:
  void refuse(std::string why, offset at) {
    if (faults_.size() < faults_max) faults_.push_back({std::move(why), at});
  }

  void check_names() {
    for (const auto& one : request_.types) refuse("Type '" + one.name + "' can't be defined in a request", one.at);
    for (const auto& one : request_.directives) refuse("Directive '@" + one.name + "' can't be defined in a request", 0);
    if (request_.operations.empty()) refuse("The document has no operation", 0);
    std::set<std::string_view> operations, fragments;
    for (const auto& one : request_.operations) {
      if (one.name.empty() && request_.operations.size() > 1) refuse("An operation without a name must be the only one", one.at);
      if (!operations.insert(one.name).second) refuse("Operation '" + one.name + "' is defined twice", one.at);
    }
    for (const auto& one : request_.fragments)
      if (!fragments.insert(one.name).second) refuse("Fragment '" + one.name + "' is defined twice", one.at);
  }

  void check_fragment(const fragment& one) {
    uses_ = &uses_of_[one.name];
    spreads_ = &spreads_of_[one.name];
    check_directives(one.directives, "FRAGMENT_DEFINITION");
    if (const auto* type = condition(one.on, one.at)) check_selections(one.selections, *type);
  }

  /// The object type that a fragment is about.
  const type_definition* condition(const std::string& name, offset at) {
    const auto* type = types_.find(name);
    if (type && type->is == type_definition::kind::object && name != meta_type) return type;
    refuse(type ? "A fragment can't be on '" + name + "', which has no fields" : "There is no type '" + name + "'", at);
    return nullptr;
  }

  void check_selections(const std::vector<selection>& all, const type_definition& of) {
    for (const auto& one : all) {
      if (one.is == selection::kind::field) {
        check_field(one, of);
      } else if (one.is == selection::kind::spread) {
        check_directives(one.directives, "FRAGMENT_SPREAD");
        const auto* target = request_.find_fragment(one.name);
        if (!target) {
          refuse("There is no fragment '" + one.name + "'", one.at);
          continue;
        }
        spreads_->push_back(target);
        if (types_.find(target->on) && target->on != of.name)
          refuse("Fragment '" + one.name + "' on '" + target->on + "' cannot apply to type '" + of.name + "'", one.at);
      } else {
        check_directives(one.directives, "INLINE_FRAGMENT");
        const auto* type = one.on.empty() ? &of : condition(one.on, one.at);
        if (type && type != &of) refuse("A fragment on '" + one.on + "' cannot apply to type '" + of.name + "'", one.at);
        if (type) check_selections(one.selections, *type);
      }
    }
  }

  void check_field(const selection& one, const type_definition& of) {
    if (!one.alias.empty()) ++aliases_;
    check_directives(one.directives, "FIELD");
    const auto* definition = types_.field(of, one.name);
    if (!definition) return refuse("'" + of.name + "' has no field '" + one.name + "'", one.at);
    if (is_introspection(one.name) && !limits_.introspection) return refuse("Introspection is switched off", one.at);
    if (auto fine = reader_.read(one.arguments, definition->arguments, "'" + one.name + "'", one.at); !fine)
      refuse(fine.error().message, fine.error().at);
    const auto& type = types_.named(definition->type);
    if (type.is_leaf() && !one.selections.empty()) refuse("'" + one.name + "' has no subfields to select", one.at);
    if (!type.is_leaf() && one.selections.empty()) refuse("'" + one.name + "' needs a selection of subfields: { … }", one.at);
    if (!type.is_leaf()) check_selections(one.selections, type);
  }

  void check_directives(const std::vector<directive>& all, std::string_view where) {
    directives_ += all.size();
    std::set<std::string_view> seen;
    for (const auto& one : all) {
      const auto* definition = types_.directive(one.name);
      if (!definition) {
        refuse("There is no directive '@" + one.name + "'", one.at);
        continue;
      }
      if (std::ranges::find(definition->locations, where) == definition->locations.end())
        refuse("'@" + one.name + "' is not allowed here", one.at);
      if (!seen.insert(one.name).second) refuse("'@" + one.name + "' is used twice", one.at);
      if (auto fine = reader_.read(one.arguments, definition->arguments, "'@" + one.name + "'", one.at); !fine)
        refuse(fine.error().message, fine.error().at);
    }
  }

  bool check_cycles() {
    std::set<std::string_view> clean;
    std::vector<const fragment*> path;
    const auto visit = [&](const auto& self, const fragment& one) -> bool {
      if (clean.contains(one.name)) return true;
      if (std::ranges::find(path, &one) != path.end()) {
        refuse("Fragment '" + one.name + "' includes itself", one.at);
        return false;
      }
      path.push_back(&one);
      for (const auto* next : spreads_of_[one.name])
        if (!self(self, *next)) return false;
      path.pop_back();
      clean.insert(one.name);
      return true;
    };
    return std::ranges::all_of(request_.fragments, [&](const auto& one) { return visit(visit, one); });
  }

  void check_operation(const operation& one) {
    std::vector<variable_use> uses;
    std::vector<const fragment*> spreads;
    uses_ = &uses;
    spreads_ = &spreads;
    std::map<std::string_view, const variable_definition*> known;
    for (const auto& variable : one.variables) {
      if (!known.emplace(variable.name, &variable).second) refuse("Variable $" + variable.name + " is defined twice", variable.at);
      check_variable(variable);
    }
    check_directives(one.directives, one.kind == "query" ? "QUERY" : one.kind == "mutation" ? "MUTATION" : "SUBSCRIPTION");
    const auto* root = types_.root(one.kind);
    if (!root) return refuse("The schema does not support a " + one.kind, one.at);
    check_selections(one.selections, *root);
    std::set<std::string_view> seen;
    for (std::size_t i = 0; i < spreads.size(); ++i) {
      const auto& name = spreads[i]->name;
      if (!seen.insert(name).second) continue;
      reached_.insert(name);
      std::ranges::copy(uses_of_[name], std::back_inserter(uses));
      std::ranges::copy(spreads_of_[name], std::back_inserter(spreads));
    }
    check_uses(uses, known);
  }

  void check_variable(const variable_definition& one) {
    const auto* type = types_.find(one.type.innermost());
    if (!type || type->is == type_definition::kind::object)
      return refuse("Variable $" + one.name + " can't have the type " + to_string(one.type), one.at);
    check_directives(one.directives, "VARIABLE_DEFINITION");
    if (!one.otherwise) return;
    const input_reader reader(types_, [this](const variable_use& use) { refuse("A default can't hold a variable", use.at); });
    if (auto fine = reader.read(*one.otherwise, one.type); !fine)
      refuse(fine.error().message, fine.error().at);
  }

  void check_uses(const std::vector<variable_use>& uses, const std::map<std::string_view, const variable_definition*>& known) {
    std::set<std::string_view> used;
    for (const auto& use : uses) {
      used.insert(use.name);
      const auto found = known.find(use.name);
      if (found == known.end()) {
        refuse("There is no variable $" + use.name, use.at);
        continue;
      }
      const auto& variable = *found->second;
      auto expected = *use.expected;
      const bool has_default = use.has_default || (variable.otherwise && variable.otherwise->is != value::kind::null);
      if (expected.required && !variable.type.required && has_default) expected.required = false;
      if (!fits(variable.type, expected))
        refuse("Variable $" + variable.name + " is " + to_string(variable.type) + ", not " + to_string(*use.expected), use.at);
    }
    for (const auto& [name, variable] : known)
      if (!used.contains(name)) refuse("Variable $" + variable->name + " is not used", variable->at);
  }

  static bool fits(const type_ref& given, const type_ref& expected) {
    if (expected.required && !given.required) return false;
    if (given.is_list() != expected.is_list()) return false;
    return given.is_list() ? fits(given.item.front(), expected.item.front()) : given.name == expected.name;
  }

  void check_totals() {
    if (aliases_ > limits_.aliases_max) refuse("More than " + std::to_string(limits_.aliases_max) + " aliases", 0);
    if (directives_ > limits_.directives_max) refuse("More than " + std::to_string(limits_.directives_max) + " directives", 0);
  }

  const schema& types_;
  const document& request_;
  const request_limits& limits_;
  const input_reader reader_;
  std::vector<fault> faults_;
  std::size_t aliases_ = 0, directives_ = 0;
  // By fragment: what it uses itself.
  std::map<std::string_view, std::vector<variable_use>> uses_of_;
  std::map<std::string_view, std::vector<const fragment*>> spreads_of_;
  std::set<std::string_view> reached_;
  // Of the definition that is being looked at.
  std::vector<variable_use>* uses_ = nullptr;
  std::vector<const fragment*>* spreads_ = nullptr;
};

}  // namespace

std::vector<fault> validate(const schema& types, const document& request, const request_limits& limits) {
  auto faults = validator(types, request, limits).run();
  if (!faults.empty()) return faults;
  for (const auto& one : request.operations) {
    // How large the operations are bounds how long this takes.
    auto fine = check_cost(types, request, one, nullptr, limits);
    if (fine) fine = check_merging(request, one);
    if (!fine) faults.push_back(fine.error());
  }
  return faults;
}

}  // namespace waggle::graphql
