#include "graph_query/store/index_options.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

[[noreturn]] void refuse_labels(offset at) {
  fail_at(at, errors::unexpected_syntax,
          "Expected one label or type, as in (n:Person) or ()-[r:KNOWS]-(); a full-text index may have (n:A|B)");
}

/// `(n:Label)` or `()-[r:TYPE]-()`. Returns the variable.
std::string parse_indexed_entities(cursor& in, schema_clause& command) {
  const auto at = in.here();
  const auto path = parse_path(in);
  const bool on_relationships = path.relationships.size() == 1;
  const node_pattern& element = on_relationships ? path.relationships[0] : path.nodes[0];
  bool plain = path.relationships.size() <= 1 && path.id.name.empty() && path.selector == path_selector::every &&
               !(on_relationships && path.relationships[0].variable_length);
  for (const auto& node : path.nodes)
    plain = plain && (&node == &element || (!node.labels && !node.properties && !node.where));
  const bool is_lookup = command.kind == index_kind::lookup;
  if (!plain || element.properties || element.where || (element.labels == nullptr) != is_lookup) refuse_labels(at);
  command.entities = on_relationships ? entity_kind::relationship : entity_kind::node;
  if (is_lookup) return element.id.name;
  const bool are_several = command.kind == index_kind::fulltext && element.labels->kind == expression_kind::logical_or;
  for (const auto& label : are_several ? std::span(element.labels->operands) : std::span(&element.labels, 1)) {
    if (label->kind != expression_kind::label) refuse_labels(at);
    command.labels.push_back(label->name);
  }
  return element.id.name;
}

void parse_indexed_properties(cursor& in, const std::string& variable, schema_clause& command) {
  if (command.kind == index_kind::lookup) {
    in.accept("EACH");
    in.expect(command.entities == entity_kind::node ? "labels (" : "type (");
    in.take_variable();
    return in.expect(")");
  }
  const bool is_fulltext = command.kind == index_kind::fulltext;
  if (is_fulltext) in.expect("EACH [");
  const bool listed = is_fulltext || in.accept("(");
  do {
    const auto owner = in.take_variable();
    if (owner.name != variable)
      fail_at(owner.at, errors::undefined_variable, "Variable `{}` is not defined", owner.name);
    in.expect(".");
    command.properties.push_back(in.take_symbol("a property key"));
  } while (listed && in.accept(","));
  if (listed) in.expect(is_fulltext ? "]" : ")");
}

expression_ptr parse_schema_name(cursor& in) {
  const auto at = in.here();
  return in.sees("$") ? parse_atom(in) : make_literal(value::string(in.take_name("a name")), at);
}

}  // namespace

std::optional<index_kind> parse_index_kind(cursor& in) {
  for (const auto kind : {index_kind::range, index_kind::vector, index_kind::fulltext, index_kind::text,
                          index_kind::point, index_kind::lookup})
    if (in.accept(name_of(kind))) return kind;
  return std::nullopt;
}

bool sees_schema_command(const cursor& in) {
  return in.sees("DROP") ||
         (in.sees("CREATE") && in.peek(1).kind == lexeme_kind::name && !in.sees("=", 2) && !in.sees("(", 2));
}

schema_clause parse_schema_command(cursor& in) {
  schema_clause command;
  command.drop = in.sees("DROP");
  in.take();
  const auto kind = command.drop ? std::nullopt : parse_index_kind(in);
  command.kind = kind.value_or(index_kind::range);
  command.constraint = !kind && in.accept("CONSTRAINT");
  if (kind) {
    in.expect("INDEX");
  } else if (!command.constraint && !in.accept("INDEX")) {
    in.unexpected(command.drop ? "INDEX or CONSTRAINT" : "a pattern, INDEX or CONSTRAINT");
  }
  if (command.drop) {
    command.name = parse_schema_name(in);
    command.conditional = in.accept("IF EXISTS");
    return command;
  }
  if (in.sees("ON") && !in.sees("FOR", 1) && !in.sees("IF", 1))
    in.unexpected(command.constraint ? "FOR (n:Label) REQUIRE n.key IS UNIQUE" : "FOR (n:Label) ON (n.key)");
  const bool unnamed = (in.sees("IF") && in.sees("NOT", 1)) || (in.sees("FOR") && in.sees("(", 1));
  if (!unnamed) command.name = parse_schema_name(in);
  command.conditional = in.accept("IF NOT EXISTS");
  in.expect("FOR");
  const auto variable = parse_indexed_entities(in, command);
  in.expect(command.constraint ? "REQUIRE" : "ON");
  parse_indexed_properties(in, variable, command);
  if (command.constraint) {
    in.expect("IS");
    if (!in.accept(command.entities == entity_kind::node ? "NODE" : "RELATIONSHIP")) in.accept("REL");
    if (!in.accept("UNIQUE")) in.unexpected("UNIQUE, the only kind of constraint that is supported");
  }
  if (in.accept("OPTIONS")) command.options = parse_expression(in);
  return command;
}

}  // namespace waggle::graph_query
