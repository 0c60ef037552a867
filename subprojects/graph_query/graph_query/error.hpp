#pragma once
// Why a statement was refused or stopped. Types and names are openCypher's where it has one. Pure values; any thread.
#include <fmt/core.h>

#include <cstddef>
#include <cstdint>
#include <exception>
#include <string>
#include <string_view>
#include <utility>

namespace waggle::graph_query {

/// A byte offset in a statement's text.
using offset = std::uint32_t;
inline constexpr offset no_offset = UINT32_MAX;

struct error_code {
  std::string_view type;
  std::string_view name;
  /// Tells apart errors that openCypher gives one name. It is Neo4j's word for the case.
  std::string_view reason = {};
  bool operator==(const error_code& other) const { return type == other.type && name == other.name; }
};

namespace errors {
inline constexpr error_code unexpected_syntax{"SyntaxError", "UnexpectedSyntax"};
inline constexpr error_code invalid_number{"SyntaxError", "InvalidNumberLiteral"};
inline constexpr error_code integer_literal_overflow{"SyntaxError", "IntegerOverflow"};
inline constexpr error_code float_literal_overflow{"SyntaxError", "FloatingPointOverflow"};
inline constexpr error_code invalid_unicode_literal{"SyntaxError", "InvalidUnicodeLiteral"};
inline constexpr error_code invalid_character{"SyntaxError", "InvalidUnicodeCharacter"};
inline constexpr error_code invalid_relationship_pattern{"SyntaxError", "InvalidRelationshipPattern"};
inline constexpr error_code invalid_composition{"SyntaxError", "InvalidClauseComposition"};
inline constexpr error_code undefined_variable{"SyntaxError", "UndefinedVariable"};
inline constexpr error_code already_bound{"SyntaxError", "VariableAlreadyBound"};
inline constexpr error_code type_conflict{"SyntaxError", "VariableTypeConflict"};
inline constexpr error_code wrong_static_type{"SyntaxError", "InvalidArgumentType"};
inline constexpr error_code wrong_argument_count{"SyntaxError", "InvalidNumberOfArguments"};
inline constexpr error_code implicit_arguments{"SyntaxError", "InvalidArgumentPassingMode"};
inline constexpr error_code unknown_function{"SyntaxError", "UnknownFunction"};
inline constexpr error_code invalid_parameter_use{"SyntaxError", "InvalidParameterUse"};
inline constexpr error_code invalid_aggregation{"SyntaxError", "InvalidAggregation"};
inline constexpr error_code nested_aggregation{"SyntaxError", "NestedAggregation"};
inline constexpr error_code ambiguous_aggregation{"SyntaxError", "AmbiguousAggregationExpression"};
inline constexpr error_code not_constant{"SyntaxError", "NonConstantExpression"};
inline constexpr error_code negative_count{"SyntaxError", "NegativeIntegerArgument"};
inline constexpr error_code column_conflict{"SyntaxError", "ColumnNameConflict"};
inline constexpr error_code no_alias{"SyntaxError", "NoExpressionAlias"};
inline constexpr error_code no_variables{"SyntaxError", "NoVariablesInScope"};
inline constexpr error_code different_columns{"SyntaxError", "DifferentColumnsInUnion"};
inline constexpr error_code no_single_type{"SyntaxError", "NoSingleRelationshipType"};
inline constexpr error_code needs_direction{"SyntaxError", "RequiresDirectedRelationship"};
inline constexpr error_code creating_variable_length{"SyntaxError", "CreatingVarLength"};
inline constexpr error_code repeated_relationship{"SyntaxError", "RelationshipUniquenessViolation"};
inline constexpr error_code invalid_delete{"SyntaxError", "InvalidDelete"};
inline constexpr error_code merge_of_null{"SemanticError", "MergeReadOwnWrites"};
inline constexpr error_code same_endpoints{"SemanticError", "ShortestPathCommonEndNodes"};
inline constexpr error_code cannot_commit{"SemanticError", "CannotCommitInTransaction"};
inline constexpr error_code unknown_database{"SemanticError", "DatabaseNotFound"};
inline constexpr error_code wrong_type{"TypeError", "InvalidArgumentType"};
inline constexpr error_code wrong_argument{"TypeError", "InvalidArgumentValue"};
inline constexpr error_code key_not_string{"TypeError", "MapElementAccessByNonString"};
inline constexpr error_code invalid_property{"TypeError", "InvalidPropertyType"};
inline constexpr error_code invalid_argument{"ArgumentError", "InvalidArgumentValue"};
inline constexpr error_code invalid_argument_type{"ArgumentError", "InvalidArgumentType"};
inline constexpr error_code out_of_range{"ArgumentError", "NumberOutOfRange"};
inline constexpr error_code overflow{"ArithmeticError", "IntegerOverflow"};
inline constexpr error_code division_by_zero{"ArithmeticError", "DivisionByZero"};
inline constexpr error_code deleted_entity{"EntityNotFound", "DeletedEntityAccess"};
inline constexpr error_code connected_node{"ConstraintVerificationFailed", "DeleteConnectedNode"};
inline constexpr error_code not_unique{"ConstraintValidationFailed", "UniquenessViolation"};
inline constexpr error_code missing_parameter{"ParameterMissing", "MissingParameter"};
inline constexpr error_code unknown_procedure{"ProcedureError", "ProcedureNotFound"};
inline constexpr error_code schema_conflict{"SchemaError", "AlreadyExists"};
inline constexpr error_code owned_index{"SchemaError", "IndexBelongsToConstraint"};
inline constexpr error_code schema_not_found{"SchemaError", "NotFound"};
inline constexpr error_code embedding_replaced{"StorageError", "EmbeddingReplaced"};
inline constexpr error_code embedding_damaged{"StorageError", "EmbeddingDamaged"};
inline constexpr error_code store_unavailable{"StorageError", "StoreUnavailable"};
inline constexpr error_code terminated{"LimitExceeded", "Terminated"};
inline constexpr error_code too_complex{"LimitExceeded", "StatementTooComplex"};
inline constexpr error_code too_large{"LimitExceeded", "ValueTooLarge"};
inline constexpr error_code too_many_indexes{"LimitExceeded", "TooManyIndexes"};
inline constexpr error_code out_of_memory{"LimitExceeded", "MemoryBudgetExceeded"};
inline constexpr error_code out_of_steps{"LimitExceeded", "StepBudgetExceeded"};
}  // namespace errors

struct query_error : std::exception {
  query_error(error_code c, std::string m, offset where) : code(c), message(std::move(m)), at(where) {}
  const char* what() const noexcept override { return message.c_str(); }

  error_code code;
  std::string message;
  offset at;
};

[[noreturn]] void throw_error(const error_code& code, offset at, fmt::string_view format, fmt::format_args arguments);

template <class... Arguments>
[[noreturn]] void fail_at(offset at, const error_code& code, fmt::string_view format, const Arguments&... arguments) {
  throw_error(code, at, format, fmt::make_format_args(arguments...));
}

/// The evaluator adds the position of the expression that failed.
template <class... Arguments>
[[noreturn]] void fail(const error_code& code, fmt::string_view format, const Arguments&... arguments) {
  throw_error(code, no_offset, format, fmt::make_format_args(arguments...));
}

/// Lines and columns count from 1, and columns count code points.
struct position {
  std::size_t line;
  std::size_t column;
};
position position_of(std::string_view text, offset at);

}  // namespace waggle::graph_query
