#pragma once
// The answer to an operation: of what each field was found to be, the parts that were chosen, in the types that the schema
// promises (specification §6.4, §7). One request; one thread.
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "graphql/introspection.hpp"
#include "graphql/output.hpp"
#include "graphql/plan.hpp"

namespace waggle::graphql {

/// What clients know a failure by.
struct answer_context {
  std::string_view document;
  std::string_view request_id;
};
/// `{message, locations, path?, extensions}`. `path`: as JSON, "" = none.
void append_error(std::string& out, const failure& why, const answer_context& of, const offset* at, std::string_view path);
/// The whole answer to a request that was not carried out.
std::string refusal(const std::vector<fault>& faults, const answer_context& of);
std::string refusal(const failure& why, std::string_view request_id);

class answer_writer {
 public:
  answer_writer(const schema& types, const introspection& itself, answer_context of) : types_(types), itself_(itself), of_(of) {}

  /// `fits` is asked as the answer grows, with its size. A root field that it refuses becomes that error as a whole.
  void set_budget(std::function<result<void>(std::size_t)> fits) { fits_ = std::move(fits); }
  std::size_t bytes() const { return data_.size() + errors_.size(); }

  /// The next field of the operation. False: its absence leaves the whole answer without data.
  bool add(const planned_field& field, const output& found);
  bool add(const planned_field& field, const json_value& found);
  bool add(const planned_field& field, const failure& why);
  /// A field about the schema or the type of the operation, if it is one.
  bool add_known(const planned_field& field, const type_definition& root);
  bool has_errors() const { return !errors_.empty(); }
  std::string take();

 private:
  // A `Value` is an `output`, or the `json_value` of introspection.
  template <class Value>
  bool add_value(const planned_field& field, const Value& found);
  template <class Value>
  bool write(const planned_field& field, const type_ref& type, const Value& found);
  template <class Value>
  bool write_present(const planned_field& field, const type_ref& type, const Value& found);
  template <class Value>
  bool write_object(const planned_field& field, const Value& found);
  bool write_leaf(const type_definition& type, const output& found);
  bool write_enum(const type_definition& type, std::string_view name);
  bool write_leaf(const type_definition& type, const json_value& found);
  bool refuse(const planned_field& field, const failure& why);
  bool within_budget();
  void begin(const planned_field& field);

  const schema& types_;
  const introspection& itself_;
  const answer_context of_;
  std::string data_, errors_;
  std::function<result<void>(std::size_t)> fits_;
  std::size_t checked_bytes_ = 0;
  std::optional<failure> over_budget_;
  bool without_data_ = false;
  std::vector<std::variant<std::string_view, std::size_t>> path_;
};

}  // namespace waggle::graphql
