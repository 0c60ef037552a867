// `wagglectl cypher`: runs the statements and commands of an argument, a file, standard input or a terminal.
#include <fmt/core.h>

#include <functional>
#include <iostream>
#include <sstream>
#include <utility>

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/graph/cypher_session.hpp"
#include "tools/wagglectl/graph/graph_options.hpp"
#include "tools/wagglectl/graph/line_editor.hpp"
#include "tools/wagglectl/graph/result_text.hpp"
#include "tools/wagglectl/graph/script_splitter.hpp"
#include "tools/wagglectl/import/source_stream.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::string_view shell_help = R"(A statement ends with a semicolon, and a command with its line.
  :param NAME => VALUE   Set $NAME to the value of a Cypher expression
  :param                 List the parameters
  :param clear           Remove them
  :begin                 Begin a transaction
  :commit, :rollback     End it
  :help                  Show this help
  :exit                  Leave, as Ctrl-D does
Ctrl-C discards the statement that you are typing.
)";

outcome<std::string> parameter_value(const std::string& name, std::string_view text) {
  json_parser parser;
  if (const auto value = parser.parse(text)) return value->to_text();
  if (text.find_first_of("[{\"") == 0 || is_json_number(text))
    return command_failure(exit_code::usage, "The value of --param " + name + " is not valid JSON, or is out of range",
                           "to pass it as a string, write it as a JSON string");
  std::string json;
  append_json_string(json, text);
  return json;
}

outcome<cypher_parameters> given_parameters(console& io, const cypher_options& options) {
  cypher_parameters parameters;
  if (options.parameter_object == "-" && options.statement.value_or("-") == "-" &&
      (options.file.empty() || options.file == "-"))
    return command_failure(exit_code::usage, "Standard input cannot hold both --params and the statements");
  if (!options.parameter_object.empty()) {
    const auto text = argument_text(io, options.parameter_object);
    if (!text) return text.error();
    json_parser parser;
    const auto object = parser.parse(without_bom(*text));
    if (!object || !object->is_object()) return command_failure(exit_code::usage, "--params is not a JSON object");
    for (const auto member : object->as_object())
      parameters[std::string(member.key)] = json_value(member.value).to_text();
  }
  for (const auto& given : options.parameters) {
    const auto equals = given.find('=');
    if (equals == 0 || equals == std::string::npos || !is_utf8(given))
      return command_failure(exit_code::usage, "--param takes NAME=VALUE in UTF-8, not " + in_quotes(given));
    const auto name = given.substr(0, equals);
    auto value = parameter_value(name, std::string_view(given).substr(equals + 1));
    if (!value) return value.error();
    parameters[name] = std::move(*value);
  }
  return parameters;
}

json_value first_cell(json_value response) {
  for (const auto row : response["rows"].as_array())
    if (json_value(row).is_array())
      for (const auto cell : json_value(row).as_array()) return json_value(cell);
  return {};
}

/// Runs entries, and prints their results and failures.
class interpreter {
 public:
  /// `source` names the script in errors, and is empty for a terminal.
  interpreter(command_context& context, const cypher_options& options, cypher_parameters parameters, std::string source)
      : context_(context),
        session_(context, options.read_only),
        parameters_(std::move(parameters)),
        source_(std::move(source)),
        raw_csv_(options.raw_csv) {}

  exit_code run(const script_entry& entry) {
    const auto done = entry.is_command() ? run_command(entry.text) : run_statement(entry.text);
    if (done) return context_.io.out.flush() ? exit_code::ok : exit_code::failed;
    report(entry, done.error());
    return done.error().code;
  }
  bool left() const { return left_; }
  cypher_session::transaction state() const { return session_.state(); }
  /// Rolls an open transaction back, and says whether there was one.
  bool abandon() { return session_.state() == cypher_session::transaction::open && session_.rollback(); }

 private:
  outcome<void> run_statement(const std::string& statement) {
    const auto response = session_.run(statement, parameters_);
    if (!response) return response.error();
    auto& io = context_.io;
    if (context_.json()) {
      io.out << escape_controls(response->to_text()) << '\n';
      return {};
    }
    if ((*response)["columns"].size() > 0 && std::exchange(printed_, true) && !source_.empty()) io.out << '\n';
    if (context_.global.output == output_form::csv)
      print_result_csv(io.out, *response, io.out_is_terminal, !raw_csv_);
    else
      print_result_table(io.out, *response);
    io.out.flush();
    io.err << result_summary(*response) << '\n';
    return {};
  }

  outcome<void> run_command(std::string_view text) {
    const auto word = text.substr(0, text.find_first_of(" \t"));
    const auto name = lower_ascii(word);
    auto argument = trimmed(text.substr(word.size()));
    if (name == ":param" || name == ":params") return run_param(argument);
    if (argument.empty() || argument.starts_with("//")) {
      if (name == ":begin") return session_.begin();
      if (name == ":commit") return session_.commit();
      if (name == ":rollback") return session_.rollback();
      left_ = name == ":exit" || name == ":quit";
      if (name == ":help") context_.io.out << shell_help;
      if (left_ || name == ":help") return {};
    }
    return command_failure(exit_code::failed, "Unknown command " + in_quotes(text), ":help lists the commands");
  }

  outcome<void> run_param(std::string_view argument) {
    if (argument == "clear") {
      parameters_.clear();
      return {};
    }
    if (argument.empty()) {
      json_parser parser;
      for (const auto& [name, json] : parameters_)
        if (const auto value = parser.parse(json))
          context_.io.out << escape_controls(name) << " => " << cypher_text(*value) << '\n';
      return {};
    }
    const auto arrow = argument.find("=>");
    auto name = trimmed(argument.substr(0, arrow));
    if (name.size() > 2 && name.starts_with('`') && name.ends_with('`')) name = name.substr(1, name.size() - 2);
    if (arrow == std::string_view::npos || name.empty())
      return command_failure(exit_code::failed, ":param takes NAME => VALUE, as in :param name => 'Ada'");
    auto value = constant_of(std::string(argument.substr(arrow + 2)));
    if (!value) return value.error();
    parameters_[std::string(name)] = std::move(*value);
    return {};
  }

  /// Parameters travel as JSON, where a date would become a string. So the node compares the value with its JSON.
  outcome<std::string> constant_of(const std::string& expression) {
    const auto evaluated = session_.evaluate("RETURN (" + expression + "\n) AS value", parameters_);
    if (!evaluated) return evaluated.error();
    auto json = first_cell(*evaluated).to_text();
    auto with_json = parameters_;
    with_json["the value as JSON"] = json;
    const auto compared = session_.evaluate("RETURN (" + expression + "\n) = $`the value as JSON`", with_json);
    if (!compared) return compared.error();
    if (const auto same = first_cell(*compared); same.is_null() || same.as_bool()) return json;
    return command_failure(exit_code::failed, "A parameter must be a constant that JSON can hold",
                           "set a string, and convert it in the statement, as in date($day)");
  }

  void report(const script_entry& entry, const command_failure& failed) const {
    auto& err = context_.io.err;
    const auto [line, column] = entry.is_command() ? cypher_session::position() : session_.error_position();
    err << "error: " << escape_controls(failed.message) << '\n';
    if (!source_.empty()) {
      err << "at line " << entry.line + (line > 0 ? line - 1 : 0);
      if (line > 0) err << ", column " << (line == 1 ? entry.column - 1 + column : column);
      err << " of " << escape_controls(source_) << '\n';
    }
    if (line > 0) err << marked_line(entry.text, line, column);
    if (!failed.remedy.empty()) err << "remedy: " << escape_controls(failed.remedy) << '\n';
  }

  command_context& context_;
  cypher_session session_;
  cypher_parameters parameters_;
  std::string source_;
  bool raw_csv_;
  bool printed_ = false;
  bool left_ = false;
};

/// Gives the next line, or false at the end.
using line_supply = std::function<outcome<bool>(std::string&)>;

outcome<exit_code> run_lines(interpreter& script, const line_supply& next_line) {
  script_splitter splitter;
  std::string line;
  for (;;) {
    const auto more = next_line(line);
    if (!more) return more.error();
    if (!*more) break;
    for (const auto& entry : splitter.add_line(splitter.pending() ? std::string_view(line) : without_bom(line)))
      if (const auto code = script.run(entry); code != exit_code::ok || script.left()) return code;
  }
  const auto last = splitter.finish();
  return last ? script.run(*last) : exit_code::ok;
}

outcome<exit_code> run_script(interpreter& script, const line_supply& next_line) {
  auto code = run_lines(script, next_line);
  if (script.abandon() && code && *code == exit_code::ok)
    return command_failure(exit_code::failed, "The script ended within a transaction, which was rolled back",
                           "end it with :commit");
  return code;
}

outcome<exit_code> run_stream(interpreter& script, std::istream& in) {
  return run_script(script, [&in](std::string& line) -> outcome<bool> { return !std::getline(in, line).fail(); });
}

outcome<exit_code> run_file(interpreter& script, const std::string& path) {
  const auto stream = source_stream::open(path, "documents", "");
  if (!stream) return command_failure(exit_code::usage, stream.error().message);
  return run_script(script, [&](std::string& line) -> outcome<bool> {
    const auto status = (*stream)->input().read_line(line, record_bytes_max);
    if (!status) return command_failure(exit_code::failed, path + ": " + status.error().message);
    if (*status == buffered_input::line_status::too_long)
      return command_failure(exit_code::failed, path + " has a line of more than " + format_bytes(record_bytes_max));
    return *status == buffered_input::line_status::line;
  });
}

exit_code run_shell(interpreter& shell, command_context& context) {
  auto& err = context.io.err;
  err << "Cypher on " << context.where.text() << ". End a statement with a semicolon; :help lists the commands.\n";
  line_editor editor;
  script_splitter splitter;
  std::string line;
  while (!shell.left()) {
    using enum cypher_session::transaction;
    const char mark = shell.state() == none ? '>' : shell.state() == open ? '#' : '!';
    const auto status = editor.read(fmt::format("{}{} ", splitter.pending() ? "   ..." : "cypher", mark), line);
    if (status == line_editor::status::line) {
      // What follows a failure on the same line may depend on it.
      for (const auto& entry : splitter.add_line(line))
        if (shell.run(entry) != exit_code::ok || shell.left()) break;
      continue;
    }
    err << '\n';
    const bool discarded = splitter.finish().has_value();
    if (status == line_editor::status::cancelled) continue;
    if (discarded) err << "warning: the last statement has no semicolon and was not run\n";
    break;
  }
  if (shell.abandon()) err << "warning: the open transaction was rolled back\n";
  return exit_code::ok;
}
}  // namespace

outcome<exit_code> run_cypher(command_context& context, const cypher_options& options) {
  auto parameters = given_parameters(context.io, options);
  if (!parameters) return parameters.error();
  const auto interpreter_of = [&](std::string source) {
    return interpreter(context, options, std::move(*parameters), std::move(source));
  };
  if (options.statement.value_or("-") != "-") {
    if (trimmed(*options.statement).empty()) return command_failure(exit_code::usage, "The statement is empty");
    auto script = interpreter_of("the argument");
    std::istringstream text(*options.statement);
    return run_stream(script, text);
  }
  if (!options.file.empty() && options.file != "-") {
    auto script = interpreter_of(options.file);
    return run_file(script, options.file);
  }
  auto script = interpreter_of(context.io.in_is_terminal ? "" : "standard input");
  if (context.io.in_is_terminal) return run_shell(script, context);
  return run_stream(script, context.io.in);
}

}  // namespace waggle::ctl
