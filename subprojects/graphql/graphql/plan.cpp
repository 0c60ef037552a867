#include "graphql/plan.hpp"

#include <algorithm>
#include <set>

namespace waggle::graphql {
namespace {

using selection_lists = std::vector<const std::vector<selection>*>;

class planner {
 public:
  planner(const schema& types, const document& request, const variable_values& variables)
      : types_(types), request_(request), reader_(types, variables) {}

  boost::system::result<std::vector<planned_field>, fault> fields(const selection_lists& lists, const type_definition& of) {
    collected all;
    for (const auto* list : lists)
      if (auto done = collect(*list, of, all); !done) return done.error();
    for (std::size_t i = 0; i < all.fields.size(); ++i) {
      if (all.below[i].empty()) continue;
      auto below = fields(all.below[i], *all.fields[i].type);
      if (!below) return below;
      all.fields[i].selections = std::move(*below);
    }
    return std::move(all.fields);
  }

 private:
  struct collected {
    std::vector<planned_field> fields;
    std::vector<selection_lists> below;  ///< one for each field
    std::set<const fragment*> seen;
  };

  boost::system::result<void, fault> collect(const std::vector<selection>& list, const type_definition& of, collected& all) {
    for (const auto& one : list) {
      const auto wanted = is_wanted(one);
      if (!wanted) return wanted.error();
      if (!*wanted) continue;
      boost::system::result<void, fault> done;
      if (one.is == selection::kind::field) {
        done = add(one, of, all);
      } else if (one.is == selection::kind::inline_fragment) {
        done = collect(one.selections, of, all);
      } else {
        const auto* target = request_.find_fragment(one.name);
        if (all.seen.insert(target).second) done = collect(target->selections, of, all);
      }
      if (!done) return done;
    }
    return {};
  }

  boost::system::result<void, fault> add(const selection& one, const type_definition& of, collected& all) {
    auto same = std::ranges::find(all.fields, one.response_name(), &planned_field::name);
    if (same == all.fields.end()) {
      const auto* definition = types_.field(of, one.name);
      auto arguments = reader_.read(one.arguments, definition->arguments, "'" + one.name + "'", one.at);
      if (!arguments) return arguments.error();
      all.fields.push_back({one.response_name(), definition, &types_.named(definition->type), std::move(*arguments), {}, one.at});
      all.below.emplace_back();
      same = all.fields.end() - 1;
    }
    if (!one.selections.empty()) all.below[static_cast<std::size_t>(same - all.fields.begin())].push_back(&one.selections);
    return {};
  }

  boost::system::result<bool, fault> is_wanted(const selection& one) const {
    for (const auto& directive : one.directives) {
      const bool skip = directive.name == "skip";
      if (!skip && directive.name != "include") continue;
      const auto arguments = reader_.read(directive.arguments, types_.directive(directive.name)->arguments, "'@" + directive.name + "'",
                                          directive.at);
      if (!arguments) return arguments.error();
      if ((arguments->member("if")->json == "true") == skip) return false;
    }
    return true;
  }

  const schema& types_;
  const document& request_;
  const input_reader reader_;
};

boost::system::result<const operation*, fault> choose(const document& request, std::string_view name) {
  if (name.empty()) {
    if (request.operations.size() == 1) return &request.operations.front();
    return fault{"The document has several operations; choose one with operationName", 0};
  }
  const auto found = std::ranges::find(request.operations, name, &operation::name);
  if (found == request.operations.end()) return fault{"There is no operation '" + std::string(name) + "'", 0};
  return &*found;
}

}  // namespace

boost::system::result<plan, std::vector<fault>> make_plan(const schema& types, const request_text& request, const request_limits& limits) {
  const auto refuse = [](fault why) { return std::vector<fault>{std::move(why)}; };
  if (request.document.size() > document_bytes_max)
    return refuse({"The document is longer than " + std::to_string(document_bytes_max) + " bytes", 0});
  const auto parsed = parse(request.document);
  if (!parsed) return refuse(parsed.error());
  if (auto faults = validate(types, *parsed, limits); !faults.empty()) return faults;
  const auto chosen = choose(*parsed, request.operation);
  if (!chosen) return refuse(chosen.error());
  const auto& operation = **chosen;
  const auto variables = read_variables(types, operation, request.variables, limits.list_objects_max);
  if (!variables) return refuse(variables.error());
  if (auto fine = check_cost(types, *parsed, operation, &*variables, limits); !fine) return refuse(fine.error());
  auto fields = planner(types, *parsed, *variables).fields({&operation.selections}, *types.root(operation.kind));
  if (!fields) return refuse(fields.error());
  return plan{operation.kind, std::move(*fields)};
}

}  // namespace waggle::graphql
