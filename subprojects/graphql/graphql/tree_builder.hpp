#pragma once
// Puts the tree of a document together while the grammar reads it: one `on` for each rule that means something. A part
// belongs to what was begun last. Owned by one call of `parse`.
#include <string_view>

#include "graphql/grammar.hpp"
#include "graphql/parser.hpp"

namespace waggle::graphql {

template <class Rule>
struct tag {};
struct lexeme {
  std::string_view text;
  offset at = 0;
  operator std::string() const { return std::string(text); }
};

class tree_builder {
 public:
  document take() { return std::move(doc_); }

  void on(tag<grammar::operation_kind>, const lexeme& t) { begin_operation(t).kind = t.text; }
  void on(tag<grammar::shorthand>, const lexeme& t) { begin_operation(t); }
  void on(tag<grammar::operation_name>, const lexeme& t) { doc_.operations.back().name = t.text; }
  void on(tag<grammar::variable_name>, const lexeme& t);
  void on(tag<grammar::variables>, const lexeme&) { directives_ = &doc_.operations.back().directives; }
  void on(tag<grammar::fragment_name>, const lexeme& t);

  void on(tag<grammar::selections_begin>, const lexeme& t);
  void on(tag<grammar::selections_end>, const lexeme&) { open_.pop_back(); }
  void on(tag<grammar::field_name>, const lexeme& t) { begin_selection(selection::kind::field, t).name = t.text; }
  void on(tag<grammar::aliased_name>, const lexeme& t);
  void on(tag<grammar::spread_begin>, const lexeme& t) { begin_selection(selection::kind::inline_fragment, t); }
  void on(tag<grammar::spread_name>, const lexeme& t);
  void on(tag<grammar::condition_name>, const lexeme& t) { *condition_ = t.text; }
  void on(tag<grammar::argument_name>, const lexeme& t);
  void on(tag<grammar::directive_name>, const lexeme& t);

  void on(tag<grammar::variable_value>, const lexeme& t) { add(value::kind::variable, std::string(t.text.substr(1)), t); }
  void on(tag<grammar::number_value>, const lexeme& t);
  void on(tag<grammar::block_text>, const lexeme& t);
  void on(tag<grammar::line_text>, const lexeme& t);
  void on(tag<grammar::boolean_value>, const lexeme& t) { add(value::kind::boolean, t, t); }
  void on(tag<grammar::null_value>, const lexeme& t) { add(value::kind::null, "", t); }
  void on(tag<grammar::name_value>, const lexeme& t) { add(value::kind::name, t, t); }
  void on(tag<grammar::list_begin>, const lexeme& t) { begin_container(value::kind::list, t); }
  void on(tag<grammar::list_end>, const lexeme&) { end_container(); }
  void on(tag<grammar::object_begin>, const lexeme& t) { begin_container(value::kind::object, t); }
  void on(tag<grammar::object_end>, const lexeme&) { end_container(); }
  void on(tag<grammar::member_name>, const lexeme& t) { containers_.back().names.push_back(t); }
  void on(tag<grammar::default_begin>, const lexeme&) { target_ = &otherwise_->emplace(); }

  void on(tag<grammar::type_name>, const lexeme& t) { type_ = {t, {}, false}; }
  void on(tag<grammar::type_list_begin>, const lexeme& t);
  void on(tag<grammar::type_list_end>, const lexeme&);
  void on(tag<grammar::required_mark>, const lexeme&) { type_.required = true; }
  void on(tag<grammar::variable_type>, const lexeme&);
  void on(tag<grammar::input_type>, const lexeme&);
  void on(tag<grammar::field_type>, const lexeme&) { doc_.types.back().fields.back().type = std::move(type_); }

  void on(tag<grammar::scalar_name>, const lexeme& t) { begin_type(type_definition::kind::scalar, t); }
  void on(tag<grammar::enum_name>, const lexeme& t) { begin_type(type_definition::kind::enumeration, t); }
  void on(tag<grammar::object_name>, const lexeme& t) { begin_type(type_definition::kind::object, t); }
  void on(tag<grammar::input_name>, const lexeme& t) { begin_type(type_definition::kind::input, t); }
  void on(tag<grammar::new_directive_name>, const lexeme& t);
  void on(tag<grammar::new_field_name>, const lexeme& t);
  void on(tag<grammar::new_argument_name>, const lexeme& t) { begin_input(t); }
  void on(tag<grammar::new_member_name>, const lexeme& t) { begin_input(t); }
  void on(tag<grammar::new_value_name>, const lexeme& t) { doc_.types.back().values.push_back({t, take_description()}); }
  void on(tag<grammar::location_name>, const lexeme& t) { doc_.directives.back().locations.push_back(t); }

 private:
  operation& begin_operation(const lexeme& t);
  selection& begin_selection(selection::kind is, const lexeme& t);
  void begin_type(type_definition::kind is, const lexeme& t);
  void begin_input(const lexeme& t) { inputs_->push_back({t, take_description(), {}, {}}); }
  void begin_container(value::kind is, const lexeme& t);
  void end_container();
  void add(value::kind is, std::string text, const lexeme& t) { add({is, std::move(text), {}, {}, t.at}); }
  void add(value v);
  std::string take_description() { return std::exchange(description_, {}); }

  document doc_;
  std::vector<std::vector<selection>*> open_;  ///< the lists of selections around this place
  std::vector<value> containers_;              ///< the lists and objects around this place
  // Where the next part goes. Each points into the last element of a list that does not grow meanwhile.
  std::vector<selection>* selections_ = nullptr;
  std::vector<argument>* arguments_ = nullptr;
  std::vector<directive>* directives_ = nullptr;
  std::vector<input_definition>* inputs_ = nullptr;
  std::string* condition_ = nullptr;
  std::optional<value>* otherwise_ = nullptr;
  value* target_ = nullptr;  ///< null: a text is a description
  std::string description_;
  type_ref type_;
  std::size_t type_depth_ = 0;
};

}  // namespace waggle::graphql
