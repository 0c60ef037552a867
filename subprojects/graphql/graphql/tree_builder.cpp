#include "graphql/tree_builder.hpp"

#include "graphql/text_value.hpp"

namespace waggle::graphql {
namespace {
void check_depth(std::size_t depth, const lexeme& t) {
  if (depth > nesting_max) throw fault{"The document is nested too deeply", t.at};
}
}  // namespace

operation& tree_builder::begin_operation(const lexeme& t) {
  auto& made = doc_.operations.emplace_back();
  made.at = t.at;
  selections_ = &made.selections;
  directives_ = &made.directives;
  return made;
}

void tree_builder::on(tag<grammar::variable_name>, const lexeme& t) {
  auto& made = doc_.operations.back().variables.emplace_back();
  made.name = t.text;
  made.at = t.at;
  directives_ = &made.directives;
}

void tree_builder::on(tag<grammar::fragment_name>, const lexeme& t) {
  auto& made = doc_.fragments.emplace_back();
  made.name = t.text;
  made.at = t.at;
  condition_ = &made.on;
  selections_ = &made.selections;
  directives_ = &made.directives;
}

void tree_builder::on(tag<grammar::selections_begin>, const lexeme& t) {
  check_depth(open_.size(), t);
  open_.push_back(selections_);
}

selection& tree_builder::begin_selection(selection::kind is, const lexeme& t) {
  auto& made = open_.back()->emplace_back();
  made.is = is;
  made.at = t.at;
  condition_ = &made.on;
  selections_ = &made.selections;
  arguments_ = &made.arguments;
  directives_ = &made.directives;
  return made;
}

void tree_builder::on(tag<grammar::aliased_name>, const lexeme& t) {
  auto& field = open_.back()->back();
  field.alias = std::move(field.name);
  field.name = t.text;
}

void tree_builder::on(tag<grammar::spread_name>, const lexeme& t) {
  auto& spread = open_.back()->back();
  spread.is = selection::kind::spread;
  spread.name = t.text;
}

void tree_builder::on(tag<grammar::argument_name>, const lexeme& t) {
  target_ = &arguments_->emplace_back(argument{t, {}, t.at}).given;
}

void tree_builder::on(tag<grammar::directive_name>, const lexeme& t) {
  arguments_ = &directives_->emplace_back(directive{t, {}, t.at}).arguments;
}

void tree_builder::on(tag<grammar::number_value>, const lexeme& t) {
  add(t.text.find_first_of(".eE") == t.text.npos ? value::kind::integer : value::kind::real, t, t);
}

void tree_builder::on(tag<grammar::block_text>, const lexeme& t) { add(value::kind::text, decode_block_text(t.text), t); }

void tree_builder::on(tag<grammar::line_text>, const lexeme& t) {
  auto text = decode_line_text(t.text);
  if (!text) throw fault{"Syntax error: an escape in a string names no character", t.at, true};
  add(value::kind::text, std::move(*text), t);
}

void tree_builder::begin_container(value::kind is, const lexeme& t) {
  check_depth(containers_.size(), t);
  containers_.push_back({is, "", {}, {}, t.at});
}

void tree_builder::end_container() {
  auto done = std::move(containers_.back());
  containers_.pop_back();
  add(std::move(done));
}

void tree_builder::add(value v) {
  if (!containers_.empty())
    containers_.back().items.push_back(std::move(v));
  else if (target_)
    *std::exchange(target_, nullptr) = std::move(v);
  else
    description_ = std::move(v.text);
}

void tree_builder::on(tag<grammar::type_list_begin>, const lexeme& t) { check_depth(++type_depth_, t); }

void tree_builder::on(tag<grammar::type_list_end>, const lexeme&) {
  --type_depth_;
  type_ref list;
  list.item.push_back(std::move(type_));
  type_ = std::move(list);
}

void tree_builder::on(tag<grammar::variable_type>, const lexeme&) {
  auto& of = doc_.operations.back().variables.back();
  of.type = std::move(type_);
  otherwise_ = &of.otherwise;
}

void tree_builder::on(tag<grammar::input_type>, const lexeme&) {
  auto& of = inputs_->back();
  of.type = std::move(type_);
  otherwise_ = &of.otherwise;
}

void tree_builder::begin_type(type_definition::kind is, const lexeme& t) {
  auto& made = doc_.types.emplace_back();
  made.is = is;
  made.name = t.text;
  made.description = take_description();
  made.at = t.at;
  inputs_ = &made.members;
}

void tree_builder::on(tag<grammar::new_directive_name>, const lexeme& t) {
  inputs_ = &doc_.directives.emplace_back(directive_definition{t, take_description(), {}, {}}).arguments;
}

void tree_builder::on(tag<grammar::new_field_name>, const lexeme& t) {
  auto& made = doc_.types.back().fields.emplace_back();
  made.name = t.text;
  made.description = take_description();
  inputs_ = &made.arguments;
}

}  // namespace waggle::graphql
