#include "tools/wagglectl/point_commands.hpp"

#include <CLI/CLI.hpp>
#include <ostream>

#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/json_fields.hpp"
#include "tools/wagglectl/search.hpp"

namespace waggle::ctl {
namespace {

outcome<std::string> json_argument(console& io, const std::string& name, const std::string& argument) {
  const auto text = argument_text(io, argument);
  if (!text) return text.error();
  json_parser parser;
  const auto value = parser.parse(*text);
  if (!value || !(value->is_array() || value->is_object()))
    return command_failure(exit_code::usage, name + " is not a JSON array or object");
  return value->to_text();
}

}  // namespace

point_commands::point_commands(CLI::App& app) {
  add_upsert(app);
  add_query(app);
  add_search(app);
}

void point_commands::add_upsert(CLI::App& app) {
  upsert_ = app.add_subcommand("upsert", "Write vectors or texts, all or none; for large files use import");
  upsert_->add_option("collection", common_.collection, "Name of the collection; it is created if missing")->required();
  upsert_->add_option("points", points_, "A point or an array of points: JSON, @FILE, or - for standard input")
      ->required();
  upsert_->add_option("--chunk-size", chunk_size_, "Split longer texts into chunks of this many bytes");
}

void point_commands::add_query(CLI::App& app) {
  auto* c = query_ = app.add_subcommand("query", "Search a collection by words, by meaning or by both");
  c->add_option("collection", common_.collection, "Name of the collection")->required();
  c->add_option("text", common_.text, "Search for this text");
  c->add_option("--vector", common_.vector, "Query vector: JSON, @FILE, or - for standard input");
  c->add_option("--using", using_, "Compare --vector with this named vector");
  c->add_option("--mode", mode_, "By default, all that the query and the collection allow")
      ->check(CLI::IsMember({"keyword", "semantic", "hybrid"}));
  c->add_option("--offset", offset_, "Number of results to skip");
  c->add_option("--threshold", threshold_, "Lowest score before reranking; in a hybrid search, of the vector side");
  c->add_option("--diversity", diversity_, "Weight of being unlike the earlier results")->check(CLI::Range(0.0, 1.0));
  c->add_option("--group-by", group_by_, "Return the best groups by this payload key; parent_id gives documents");
  c->add_option("--group-size", group_size_, "Results per group (default 1)");
  c->add_option("--fields", fields_, "Return only these payload keys, separated by commas")
      ->delimiter(',')
      ->allow_extra_args(false);
  add_common_options(*c);
  c->add_option("--rerank-candidates")
      ->description("Points to rerank (default 50); at least --offset plus --limit, and the same on all pages")
      ->type_name("UINT")
      ->check(CLI::Range(1, 1000))
      ->needs("--rerank");
}

void point_commands::add_search(CLI::App& app) {
  auto* c = search_ = app.add_subcommand("search", "Search through the compatibility routes; see query");
  c->add_option("collection", common_.collection, "Name of the collection")->required();
  c->add_option("vector", common_.vector, "Query vector: a JSON array, @FILE, or - for standard input");
  c->add_option("--text", common_.text, "Search for this text");
  c->add_flag("--hybrid", common_.hybrid, "Fuse text and vector search, by reciprocal rank unless --alpha is given");
  c->add_flag("--keyword-only", common_.keyword_only,
              "Search for --text by BM25, even if the collection has an embedding model");
  add_common_options(*c);
}

void point_commands::add_common_options(CLI::App& command) {
  command
      .add_option("--alpha", common_.alpha,
                  "In a hybrid search, fuse by weighted score and give the vector score this weight")
      ->check(CLI::Range(0.0, 1.0));
  command.add_option("--filter", common_.filter, "Payload filter: a JSON object, @FILE, or - for standard input");
  command.add_option("--limit", common_.limit, "Maximum number of results (default 10)")->check(CLI::Range(1, 1000));
  command
      .add_option("--ef", common_.ef,
                  "Candidate list length of the graph search; larger values raise recall and latency")
      ->check(CLI::Range(1, static_cast<int>(limits::ef_search_max)));
  command.add_flag("--exact", common_.exact, "Run an exact search, which compares the query with every vector");
  command.add_flag("--rerank", common_.rerank, "Reorder the best candidates for the text with the node's reranker");
  command.add_flag("--vectors", common_.vectors, "Include the vectors in JSON output");
  command.add_flag("--allow-partial")
      ->description("Search the other points if some vectors are damaged on disk")
      ->disable_flag_override();
}

bool point_commands::parsed() const { return query_->parsed() || upsert_->parsed() || search_->parsed(); }

outcome<std::string> point_commands::query_body(console& io) const {
  if (common_.text.empty() && common_.vector.empty())
    return command_failure(exit_code::usage, "There is nothing to search for", "give a text, --vector, or both");
  // `search` takes its vector in this place. Searched as words, it would find something else.
  json_parser parser;
  std::vector<float> numbers;
  if (const auto json = parser.parse(common_.text); mode_.empty() && json && read_floats(*json, "text", numbers))
    return command_failure(exit_code::usage, "The text is a vector",
                           "use --vector, or give --mode to search for it as text");
  std::string body;
  json_writer w(body);
  w.begin_object();
  for (const std::string name : {"vector", "filter"}) {
    if (query_->count("--" + name) == 0) continue;
    const auto json = json_argument(io, "--" + name, name == "vector" ? common_.vector : common_.filter);
    if (!json) return json.error();
    w.member_raw(name, *json);
  }
  if (!common_.text.empty()) w.member("text", common_.text);
  if (!using_.empty()) w.member("using", using_);
  if (!mode_.empty()) w.member("mode", mode_);
  if (common_.alpha) w.member("alpha", *common_.alpha);
  if (query_->count("--limit") > 0) w.member("limit", common_.limit);
  if (offset_) w.member("offset", *offset_);
  if (threshold_) w.member("threshold", *threshold_);
  if (const auto* candidates = query_->get_option("--rerank-candidates"); candidates->count() > 0)
    w.key("rerank").begin_object().member("candidates", candidates->as<std::uint64_t>()).end_object();
  else if (common_.rerank)
    w.member("rerank", true);
  if (diversity_) w.member("diversity", *diversity_);
  if (!group_by_.empty()) w.member("group_by", group_by_);
  if (group_size_) w.member("group_size", *group_size_);
  if (!fields_.empty()) w.member("with_payload", fields_);
  if (common_.vectors) w.member("with_vector", true);
  if (common_.ef > 0) w.member("ef", common_.ef);
  if (common_.exact) w.member("exact", true);
  w.end_object();
  return body;
}

outcome<exit_code> point_commands::run_upsert(command_context& context) const {
  const auto points = json_argument(context.io, "POINTS", points_);
  if (!points) return points.error();
  std::string body;
  json_writer w(body);
  w.begin_object().member_raw("points", points->starts_with('[') ? *points : "[" + *points + "]");
  if (chunk_size_) w.member("chunk_size", *chunk_size_);
  w.end_object();
  auto api = context.api();
  const auto done = api.post("/collections/" + encode_segment(common_.collection) + "/points", std::move(body));
  if (!done) return done.error();
  if (context.json())
    context.io.out << done->to_text() << '\n';
  else
    context.io.out << shown((*done)["inserted"]) << " inserted, " << shown((*done)["updated"]) << " updated\n";
  return exit_code::ok;
}

outcome<exit_code> point_commands::run(command_context& context) const {
  if (upsert_->parsed()) return run_upsert(context);
  if (search_->parsed())
    return (search_->count("--allow-partial") > 0 ? run_partial_search : run_search)(context, common_);
  const auto body = query_body(context.io);
  if (!body) return body.error();
  const auto target = "/collections/" + encode_segment(common_.collection) + "/query";
  return print_search(context, target, *body, query_->count("--allow-partial") > 0);
}

}  // namespace waggle::ctl
