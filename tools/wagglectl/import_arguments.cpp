#include "tools/wagglectl/import_arguments.hpp"

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "base/limits.hpp"
#include "tools/wagglectl/import/batch.hpp"
#include "tools/wagglectl/import/column_types.hpp"
#include "tools/wagglectl/import/source_format.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {
namespace {

char parse_delimiter(const std::string& given) {
  if (given == "tab" || given == "\\t") return '\t';
  if (given == "space") return ' ';
  if (given.size() == 1 && given != "\"" && given != "\n" && given != "\r") return given[0];
  throw CLI::ValidationError("--delimiter", "takes one ASCII character other than a quote, or tab, or space");
}

void add_column_type(reader_options& reader, const std::string& given) {
  const auto equals = given.rfind('=');
  for (const auto type : {column_type::text, column_type::integer, column_type::number, column_type::boolean,
                          column_type::json, column_type::date}) {
    if (equals == std::string::npos || given.substr(equals + 1) != column_type_name(type)) continue;
    reader.column_types[given.substr(0, equals)] = type;
    return;
  }
  throw CLI::ValidationError("--column-type", "takes NAME=text, integer, number, boolean, json or date, not " + given);
}

void add_field_options(CLI::App& command, import_options& options) {
  reader_options& reader = options.reader;
  command.add_option("--id-field", reader.id_field, "Field, path, column or array with the point id (default id)")
      ->each([&reader](const std::string&) { reader.id_field_given = true; });
  auto* vector = command.add_option("--vector-field", reader.vector_field,
                                    "Field, path, column or array with the vector (default: detected)");
  add_text_field_option(
      command,
      "Field, path, column or array with the text (default text). Several stay in the payload, and take "
      "weights such as title^3",
      [&reader](const weighted_fields& fields, bool is_plain) {
        reader.text_field = fields.front().key;
        reader.text_field_given = true;
        if (!is_plain) reader.text_fields = fields;
      });
  command.add_option("--payload-fields", reader.payload_fields, "Keep only these comma-separated payload fields")
      ->delimiter(',');
  command.add_flag("--no-vector", reader.no_vector, "Take no field for the vector; the node embeds the text")
      ->excludes(vector);
  command.add_flag("--embed-missing", options.embed_missing,
                   "Accept a record that lacks its vector; the collection's model, if any, embeds its text");
  command.add_option("--start-id", reader.start_id, "Base for the ids generated for records without one (default 1)")
      ->each([&options](const std::string&) { options.start_id_given = true; });
  command.add_option("--id-prefix", reader.id_prefix, "Put this before every id");
  command.add_flag("--overwrite", options.overwrite,
                   "Let records replace others with the same id, and generated ids the points of another file");
}

void add_table_options(CLI::App& command, reader_options& reader) {
  add_dialect_options(command, reader);
  command
      .add_option_function<std::string>(
          "--date-order",
          [&reader](const std::string& given) {
            reader.order_of_dates = given == "dmy" ? date_order::dmy : date_order::mdy;
            if (given == "ymd") reader.order_of_dates = date_order::ymd;
          },
          "Order of day, month and year in the dates of delimited text (default: detected)")
      ->check(CLI::IsMember({"dmy", "mdy", "ymd"}));
  command
      .add_option_function<std::vector<std::string>>(
          "--column-type",
          [&reader](const std::vector<std::string>& all) {
            for (const auto& given : all) add_column_type(reader, given);
          },
          "Comma-separated NAME=TYPE, with text, integer, number, boolean, json or date (default: detected)")
      ->delimiter(',')
      ->allow_extra_args(false);
}

}  // namespace

void add_text_field_option(CLI::App& command, const std::string& help,
                           std::function<void(const weighted_fields& fields, bool is_plain)> take) {
  const auto parse = [is_import = command.get_name() == "import", take = std::move(take)](const CLI::results_t& given) {
    // The only field of an import is a name as it stands, such as x^2.
    if (given.size() == 1 && is_import) {
      take({weighted_field{given.front()}}, true);
      return true;
    }
    const auto fields = parse_weighted_fields(given);
    if (!fields) throw CLI::ValidationError("--text-field", fields.error().message);
    if (!given.empty()) take(*fields, given.size() == 1 && given.front() == fields->front().key);
    return true;
  };
  command.add_option("--text-field", CLI::callback_t(parse), help)->type_name("TEXT")->take_all();
}

void add_dialect_options(CLI::App& command, reader_options& reader) {
  command.add_option_function<std::string>(
      "--delimiter", [&reader](const std::string& given) { reader.delimiter = parse_delimiter(given); },
      "Separator of delimited text: a character, tab or space (default: detected)");
  command
      .add_option_function<std::string>(
          "--decimal", [&reader](const std::string& given) { reader.decimal_mark = given == "comma" ? ',' : '.'; },
          "Decimal mark of delimited text (default: detected)")
      ->check(CLI::IsMember({"point", "comma"}));
  command.add_flag("--no-quotes", reader.no_quotes, "Read quotes in delimited text as ordinary characters");
  command.add_option("--skip-rows", reader.skip_rows, "Number of lines above the header (default: detected)");
  command
      .add_option("--columns", reader.columns,
                  "Comma-separated column names for text without a header; v* stands for v0, v1 and so on")
      ->delimiter(',')
      ->allow_extra_args(false);
}

CLI::App* add_import_command(CLI::App& app, import_options& options) {
  auto* c = app.add_subcommand("import", "Load files, folders or standard input into a collection");
  // In capitals, because CLI11 2.4 refuses a positional with the name of an option.
  c->add_option("SOURCE", options.sources, "Files, folders or globs, or - for standard input")
      ->required()
      ->type_name("FILE");
  c->add_option("--collection", options.collection, "Collection to import into")->required();
  c->add_option("--format", options.format, "Input format (default auto)")->check(CLI::IsMember(format_names()));
  c->add_option("--encoding", options.encoding, "Encoding of text, as iconv names it (default: detected)");
  add_field_options(*c, options);
  add_table_options(*c, options.reader);
  c->add_flag("--create", options.create, "Create the collection if it is missing");
  c->add_option("--dimension", options.reader.dimension,
                "Required vector dimension (default: the collection's, or the first vector's)")
      ->check(CLI::Range(1, static_cast<int>(limits::dimension_max)));
  c->add_option("--metric", options.metric, "Distance metric for --create (default: the source's, or cosine)")
      ->check(CLI::IsMember({"cosine", "euclidean", "dot", "manhattan"}));
  c->add_option("--embedding-provider", options.embedding_provider,
                "Provider that embeds the texts, or none to embed nothing, for --create (default: the node's model)");
  c->add_option("--language", options.language, "Language of the texts, for --create (default english)");
  c->add_option("--batch", options.batch_records, "Records per request (default 500)")
      ->check(CLI::Range(1, static_cast<int>(batch_records_max)));
  c->add_option("--connections", options.connections, "Number of concurrent requests (default 2)")
      ->check(CLI::Range(1, 64));
  c->add_option("--retries", options.retries, "Maximum retries per request (default 10)")->check(CLI::Range(0, 1000));
  c->add_flag("--sync", options.sync, "Also remove the documents of these folders whose files are gone or excluded");
  c->add_flag("--follow-links", options.follow_links, "Also read links to files outside these folders");
  c->add_option("--exclude", options.excluded,
                "Leave out a folder's files that match this .gitignore pattern; repeatable")
      ->type_name("PATTERN")
      ->allow_extra_args(false);
  c->add_flag("--no-ignore", options.no_ignore, "Also read the documents that a .gitignore names");
  c->add_flag("--list-skipped", options.list_skipped, "Name each file that is left out");
  c->add_option("--source", options.source_name, "Name that stands for the folder's path, so that the folder can move");
  c->add_flag("--no-wait", options.no_wait, "Return when the documents are stored, before they are embedded");
  c->add_option("--sheet", options.reader.sheet, "Sheet of an xlsx file to read as a table (default: the only one)");
  c->add_flag("--resume", options.resume, "Continue an interrupted import of these files");
  c->add_option("--rejects", options.rejects_file, "Write rejected records and the reasons to this file")
      ->type_name("FILE");
  c->add_flag("--allow-rejects", options.allow_rejects, "Exit with 0 even if records were rejected");
  c->add_option("--limit", options.limit, "Stop after this many records; continue with --resume");
  return c;
}

}  // namespace waggle::ctl
