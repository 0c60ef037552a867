#pragma once
// What the root fields do. Each reads its arguments into a typed request and returns a typed value. It counts as one
// native route, so rights, quotas, audit records and metrics are those of REST. On the handler's executor.
#include "actors/operations/write_run.hpp"
#include "graphql/output.hpp"
#include "graphql/plan.hpp"
#include "net/graphql_front/field_arguments.hpp"
#include "net/graphql_front/routes.hpp"
#include "net/rest/operation_call.hpp"
#include "storage/point_vectors.hpp"

namespace waggle::rest {

/// One admitted field.
struct field_run {
  handler_context& c;
  const graphql_services& services;
  const graphql::planned_field& field;
  std::size_t answer_bytes;  ///< of the fields before it

  const graphql::input& input() const { return *field.arguments.member("input"); }
  const std::string& collection() const { return c.scope.path_value(0); }
  /// Call it before copying so many bytes into the field's value.
  result<void> reserve(std::size_t bytes) const;
};
using field_reply = ops::reply<graphql::output>;

struct root_field {
  std::string_view name;
  std::string_view method, path;  ///< as in the route table
  field_reply (*run)(field_run run);
  /// Before admission: checks the arguments, and completes the call.
  result<void> (*prepare)(const graphql::input& arguments, operation_call& call) = nullptr;
};
std::span<const root_field> collection_fields();
std::span<const root_field> point_fields();
std::span<const root_field> search_fields();
const root_field& root_field_of(const graphql::planned_field& field);

/// Refers to `field`.
result<operation_call> call_of(const handler_context& c, const graphql::planned_field& field);

// For the fields.
result<void> check_page_limit(const graphql::input& arguments, operation_call& call);
/// At any depth.
bool selects(const graphql::planned_field& field, std::string_view name);
graphql::output payload_value(std::string stored);
graphql::output named_vectors_value(const point_vectors& vectors, const vector_schema& schema);
graphql::output mutation_result(std::uint64_t affected, const std::string& message = {});

}  // namespace waggle::rest
