// Turns the arguments of `wagglectl graph import` into opened sources.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/names.hpp"
#include "tools/wagglectl/graph/graph_export.hpp"
#include "tools/wagglectl/graph/graph_source.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
command_failure misuse(std::string why) { return {exit_code::usage, std::move(why)}; }

bool path_exists(std::string_view path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

/// `[NAMES[(SPACES)]=]FILE[,FILE…]`. The path of an existing file is taken as it is.
outcome<source_argument> parse_argument(std::string_view text, entity_kind kind) {
  source_argument argument{kind};
  const auto into = [](std::vector<std::string>& all) {
    return [&all](std::string_view one) { all.emplace_back(trimmed(one)); };
  };
  const auto equals = text.find('=');
  if (kind != entity_kind::unknown && equals != std::string_view::npos && !path_exists(text)) {
    auto prefix = text.substr(0, equals);
    if (const auto open = prefix.find('('); open != std::string_view::npos && prefix.ends_with(')')) {
      for_each_part(prefix.substr(open + 1, prefix.size() - open - 2), ",", into(argument.spaces));
      prefix = prefix.substr(0, open);
    }
    if (prefix.starts_with(':')) prefix.remove_prefix(1);
    if (!prefix.empty() && kind == entity_kind::node) for_each_part(prefix, ":", into(argument.names));
    if (!prefix.empty() && kind == entity_kind::relationship) argument.names.emplace_back(prefix);
    if (argument.spaces.size() > (kind == entity_kind::node ? 1U : 2U) || std::ranges::count(argument.names, "") > 0 ||
        !is_utf8(text.substr(0, equals)))
      return misuse(in_quotes(text) + " is not of the form LABEL:LABEL(SPACE)=FILE or TYPE(FROM,TO)=FILE");
    text.remove_prefix(equals + 1);
  }
  if (const auto inside = std::filesystem::path(text) / graph_export_file;
      !text.empty() && path_exists(inside.native()))
    argument.paths.push_back(inside.string());
  else if (path_exists(text))
    argument.paths.emplace_back(text);
  else
    for_each_part(text, ",", into(argument.paths));
  return argument;
}

outcome<graph_file> prepare_file(const std::string& path) {
  auto bytes = path == "-" ? file_source::standard_input() : file_source::open(path);
  if (!bytes) return misuse(bytes.error().message);
  graph_file file{path == "-" ? "standard input" : path, path};
  if ((*bytes)->seekable()) return file;
  auto copy = temporary_file::copy_of(**bytes);
  if (!copy) return command_failure(exit_code::failed, copy.error().message);
  file.copy = std::move(*copy);
  file.path = file.copy->path();
  return file;
}

outcome<std::unique_ptr<graph_source>> open_source(source_argument argument, source_settings& settings) {
  std::vector<graph_file> files;
  for (const auto& path : argument.paths) {
    auto file = prepare_file(path);
    if (!file) return file.error();
    files.push_back(std::move(*file));
  }
  const std::string name = files.front().name;
  const auto stream = source_stream::open(files.front().path, settings.options.format, settings.options.encoding);
  if (!stream) return command_failure(exit_code::failed, name + ": " + stream.error().message);
  const auto format = (*stream)->format();
  if (!is_text_format(format))
    return misuse(name + " has the format " + std::string(format_name(format)) + "; save it as CSV or JSON Lines");
  const auto make_json =
      format == source_format::jsonl && is_graph_export((*stream)->input()) ? make_export_source : make_json_source;
  auto source = format == source_format::jsonl
                    ? make_json(std::move(argument), std::move(files), settings)
                    : make_table_source(std::move(argument), std::move(files), settings, format);
  if (const auto opened = source->open(); !opened)
    return command_failure(exit_code::failed, name + ": " + opened.error().message);
  return source;
}

outcome<void> declare_types(source_settings& settings) {
  for (const auto& given : settings.options.column_types) {
    const auto equals = given.rfind('=');
    auto type = equals == std::string::npos ? std::nullopt : parse_property_type(given.substr(equals + 1));
    if (!type)
      return command_failure(exit_code::usage, "--column-type takes NAME=TYPE, not " + in_quotes(given),
                             "the types are string, int, float, boolean, date, localtime, time, localdatetime, "
                             "datetime and duration, each also with [], and json and ignore");
    type->decimal_mark = settings.options.reader.decimal_mark;
    settings.types[given.substr(0, equals)] = *type;
  }
  return {};
}
}  // namespace

outcome<graph_sources> open_graph_sources(source_settings& settings) {
  const auto& options = settings.options;
  if (options.array_delimiter.empty()) return misuse("--array-delimiter is empty");
  if (auto declared = declare_types(settings); !declared) return declared.error();
  std::vector<source_argument> arguments;
  std::ptrdiff_t standard_inputs = 0;
  for (const auto& [given, kind] : {std::pair(&options.nodes, entity_kind::node),
                                    {&options.files, entity_kind::unknown},
                                    {&options.relationships, entity_kind::relationship}}) {
    for (const auto& text : *given) {
      auto argument = parse_argument(text, kind);
      if (!argument) return argument.error();
      standard_inputs += std::ranges::count(argument->paths, "-");
      for (const auto& path : argument->paths)
        if (std::error_code ignored; std::filesystem::equivalent(path, options.rejects_file, ignored))
          return misuse("--rejects would overwrite the source " + path);
      arguments.push_back(std::move(*argument));
    }
  }
  if (arguments.empty()) return misuse("There is nothing to import; give --nodes, --relationships or a file");
  if (standard_inputs > 1) return misuse("Standard input can be only one of the sources");
  graph_sources sources;
  for (auto& argument : arguments) {
    auto source = open_source(std::move(argument), settings);
    if (!source) return source.error();
    sources.push_back(std::move(*source));
  }
  return sources;
}

}  // namespace waggle::ctl
