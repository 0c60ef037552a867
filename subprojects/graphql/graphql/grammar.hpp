#pragma once
// The grammar of GraphQL documents (specification, appendix B). It never steps back over a rule that has an action in
// parser.cpp: what follows a decision is `must`.
#include <tao/pegtl.hpp>

namespace waggle::graphql::grammar {
using namespace tao::pegtl;

struct comment : seq<one<'#'>, star<not_one<'\n', '\r'>>> {};
struct ignored : star<sor<one<' ', '\t', '\n', '\r', ','>, comment, string<'\xef', '\xbb', '\xbf'>>> {};
template <class Rule>
struct token : seq<Rule, ignored> {};
template <char C>
struct mark : token<one<C>> {};
template <class Text>
struct word : seq<Text, not_at<identifier_other>, ignored> {};

// A name and what it is a name of
struct operation_name : identifier {};
struct fragment_name : seq<not_at<word<string<'o', 'n'>>>, identifier> {};
struct field_name : identifier {};
struct aliased_name : identifier {};
struct spread_name : fragment_name {};
struct condition_name : identifier {};
struct argument_name : identifier {};
struct directive_name : identifier {};
struct variable_name : identifier {};
struct type_name : identifier {};

// Values
struct variable_value : seq<one<'$'>, must<identifier>> {};
struct digits : plus<digit> {};
struct integer_part : seq<opt<one<'-'>>, sor<seq<one<'0'>, not_at<digit>>, seq<range<'1', '9'>, star<digit>>>> {};
struct exponent : seq<one<'e', 'E'>, opt<one<'+', '-'>>, must<digits>> {};
struct real_part : sor<seq<one<'.'>, must<digits>, opt<exponent>>, exponent> {};
struct number_value : seq<integer_part, opt<real_part>, must<not_at<sor<identifier_first, one<'.'>, digit>>>> {};
struct escaped : seq<one<'\\'>, must<sor<one<'"', '\\', '/', 'b', 'f', 'n', 'r', 't'>,
                                         seq<one<'u'>, sor<rep<4, xdigit>, seq<one<'{'>, rep_min_max<1, 6, xdigit>, one<'}'>>>>>>> {};
struct quotes : string<'"', '"', '"'> {};
struct block_text : if_must<quotes, until<quotes, sor<string<'\\', '"', '"', '"'>, any>>> {};
struct line_text : if_must<one<'"'>, until<one<'"'>, sor<escaped, not_range<'\x00', '\x1f'>, one<'\t'>>>> {};
struct boolean_value : seq<sor<string<'t', 'r', 'u', 'e'>, string<'f', 'a', 'l', 's', 'e'>>, not_at<identifier_other>> {};
struct null_value : seq<string<'n', 'u', 'l', 'l'>, not_at<identifier_other>> {};
struct name_value : identifier {};
struct list_begin : one<'['> {};
struct list_end : one<']'> {};
struct object_begin : one<'{'> {};
struct object_end : one<'}'> {};
struct member_name : identifier {};
struct any_value;
struct list_value : if_must<token<list_begin>, until<token<list_end>, any_value>> {};
struct object_value
    : if_must<token<object_begin>, until<token<object_end>, token<member_name>, mark<':'>, any_value>> {};
struct any_value : sor<token<variable_value>, token<number_value>, token<block_text>, token<line_text>, token<boolean_value>,
                       token<null_value>, token<name_value>, list_value, object_value> {};

// Types
struct type_list_begin : one<'['> {};
struct type_list_end : one<']'> {};
struct required_mark : one<'!'> {};
struct any_type : seq<sor<token<type_name>, if_must<token<type_list_begin>, any_type, token<type_list_end>>>,
                      opt<token<required_mark>>> {};
struct variable_type : any_type {};
struct input_type : any_type {};
struct field_type : any_type {};

// Selections
struct arguments : if_must<mark<'('>, plus<token<argument_name>, must<mark<':'>, any_value>>, mark<')'>> {};
struct directives : star<if_must<one<'@'>, token<directive_name>, opt<arguments>>> {};
struct selections_begin : one<'{'> {};
struct selections_end : one<'}'> {};
struct any_selection;
struct selections : if_must<token<selections_begin>, any_selection, until<token<selections_end>, any_selection>> {};
struct any_field : seq<token<field_name>, opt<if_must<mark<':'>, token<aliased_name>>>, opt<arguments>, directives,
                       opt<selections>> {};
struct spread_begin : string<'.', '.', '.'> {};
struct condition : if_must<word<string<'o', 'n'>>, token<condition_name>> {};
struct spread : if_must<token<spread_begin>, sor<seq<token<spread_name>, directives>, seq<opt<condition>, directives, must<selections>>>> {};
struct any_selection : sor<spread, any_field> {};

// What a client sends
struct default_begin : one<'='> {};
struct default_value : if_must<token<default_begin>, any_value> {};
struct variables : if_must<mark<'('>, plus<if_must<one<'$'>, token<variable_name>, mark<':'>, variable_type, opt<default_value>, directives>>,
                           mark<')'>> {};
struct operation_kind : sor<string<'q', 'u', 'e', 'r', 'y'>, string<'m', 'u', 't', 'a', 't', 'i', 'o', 'n'>,
                            string<'s', 'u', 'b', 's', 'c', 'r', 'i', 'p', 't', 'i', 'o', 'n'>> {};
struct shorthand : at<one<'{'>> {};
struct any_operation : sor<if_must<word<operation_kind>, opt<token<operation_name>>, opt<variables>, directives, selections>,
                           seq<shorthand, selections>> {};
struct any_fragment : if_must<word<string<'f', 'r', 'a', 'g', 'm', 'e', 'n', 't'>>, token<fragment_name>, condition, directives, selections> {};

// What a schema says
struct description : sor<token<block_text>, token<line_text>> {};
struct scalar_name : identifier {};
struct enum_name : identifier {};
struct object_name : identifier {};
struct input_name : identifier {};
struct new_directive_name : identifier {};
struct new_field_name : identifier {};
struct new_argument_name : identifier {};
struct new_member_name : identifier {};
struct new_value_name : identifier {};
struct location_name : identifier {};
struct new_input : seq<mark<':'>, input_type, opt<default_value>> {};
struct new_arguments : if_must<mark<'('>, plus<opt<description>, token<new_argument_name>, must<new_input>>, mark<')'>> {};
struct new_field : seq<opt<description>, token<new_field_name>, opt<new_arguments>, mark<':'>, field_type> {};
struct new_member : seq<opt<description>, token<new_member_name>, new_input> {};
struct new_value : seq<opt<description>, token<new_value_name>> {};
template <class Member>
struct block : seq<mark<'{'>, until<mark<'}'>, Member>> {};
struct any_type_definition
    : sor<if_must<word<string<'s', 'c', 'a', 'l', 'a', 'r'>>, token<scalar_name>>,
          if_must<word<string<'e', 'n', 'u', 'm'>>, token<enum_name>, block<new_value>>,
          if_must<word<string<'t', 'y', 'p', 'e'>>, token<object_name>, block<new_field>>,
          if_must<word<string<'i', 'n', 'p', 'u', 't'>>, token<input_name>, block<new_member>>,
          if_must<word<string<'d', 'i', 'r', 'e', 'c', 't', 'i', 'v', 'e'>>, one<'@'>, token<new_directive_name>, opt<new_arguments>,
                  word<string<'o', 'n'>>, list<token<location_name>, mark<'|'>>>> {};

struct any_definition : sor<any_operation, any_fragment, seq<opt<description>, any_type_definition>> {};
struct whole : must<ignored, any_definition, until<eof, any_definition>> {};

}  // namespace waggle::graphql::grammar
