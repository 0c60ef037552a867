#pragma once
// Whether a document can be carried out at all: the rules of the specification's §5, and the bounds on what one request may
// ask for. Pure; any thread.
#include <vector>

#include "graphql/input.hpp"

namespace waggle::graphql {

struct request_limits {
  std::size_t depth_max = 10;
  std::size_t introspection_depth_max = 15;
  std::size_t complexity_max = 1000;
  std::size_t aliases_max = 50;
  std::size_t root_fields_max = 20;
  std::size_t directives_max = 50;
  std::size_t definitions_max = 100;
  std::size_t list_objects_max = 10'000;  ///< in one list of a variable
  bool introspection = true;
};

/// All that is wrong whatever the variables are; at most `faults_max`.
std::vector<fault> validate(const schema& types, const document& request, const request_limits& limits);
inline constexpr std::size_t faults_max = 10;

/// Depth, and complexity: each field is 1; one with an argument `limit` multiplies what is below it by a tenth of that.
/// Without variables nothing is multiplied.
boost::system::result<void, fault> check_cost(const schema& types, const document& request, const operation& of,
                                              const variable_values* variables, const request_limits& limits);
/// Fields that are answered under one name must be the same field with the same arguments.
boost::system::result<void, fault> check_merging(const document& request, const operation& of);

}  // namespace waggle::graphql
