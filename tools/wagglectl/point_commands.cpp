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
}

void point_commands::add_upsert(CLI::App& app) {
  upsert_ = app.add_subcommand("upsert", "Write vectors or texts, all or none; for large files use import");
  upsert_->add_option("collection", collection_, "Name of the collection; it is created if missing")->required();
  upsert_->add_option("points", points_, "A point or an array of points: JSON, @FILE, or - for standard input")
      ->required();
  upsert_->add_option("--chunk-size", chunk_size_, "Split longer texts into chunks of this many bytes");
}

void point_commands::add_query(CLI::App& app) {
  auto* c = query_ = app.add_subcommand("query", "Search a collection by words, by meaning or by both");
  c->alias("search");
  c->add_option("collection", collection_, "Name of the collection")->required();
  c->add_option("text,--text", text_, "Search for this text");
  c->add_option("--vector", vector_, "Query vector: JSON, @FILE, or - for standard input");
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
  c->add_option("--alpha", alpha_, "In a hybrid search, fuse by weighted score and give the vector score this weight")
      ->check(CLI::Range(0.0, 1.0));
  c->add_option("--filter", filter_, "Payload filter: a JSON object, @FILE, or - for standard input");
  c->add_option("--limit", limit_, "Maximum number of results (default 10)")->check(CLI::Range(1, 1000));
  c->add_option("--ef", ef_, "Candidate list length of the graph search; larger values raise recall and latency")
      ->check(CLI::Range(1, static_cast<int>(limits::ef_search_max)));
  c->add_flag("--exact", exact_, "Run an exact search, which compares the query with every vector");
  c->add_flag("--rerank", rerank_, "Reorder the best candidates for the text with the node's reranker");
  c->add_flag("--vectors", with_vectors_, "Include the vectors in JSON output");
  c->add_flag("--allow-partial")
      ->description("Search the other points if some vectors are damaged on disk")
      ->disable_flag_override();
  c->add_option("--rerank-candidates")
      ->description("Points to rerank (default 50); at least --offset plus --limit, and the same on all pages")
      ->type_name("UINT")
      ->check(CLI::Range(1, 1000))
      ->needs("--rerank");
}

bool point_commands::parsed() const { return query_->parsed() || upsert_->parsed(); }

outcome<std::string> point_commands::query_body(console& io) const {
  if (text_.empty() && vector_.empty())
    return command_failure(exit_code::usage, "There is nothing to search for", "give a text, --vector, or both");
  // Searched as words, a vector would find something else.
  json_parser parser;
  std::vector<float> numbers;
  if (const auto json = parser.parse(text_); mode_.empty() && json && read_floats(*json, "text", numbers))
    return command_failure(exit_code::usage, "The text is a vector",
                           "use --vector, or give --mode to search for it as text");
  // Numbers with commas may well be a text, such as an amount.
  if (const auto json = parser.parse("[" + text_ + "]");
      mode_.empty() && json && read_floats(*json, "text", numbers) && numbers.size() > 1)
    io.err << "warning: this searches for a text; give a vector as --vector '[" << printable(text_) << "]'\n";
  std::string body;
  json_writer w(body);
  w.begin_object();
  for (const std::string name : {"vector", "filter"}) {
    if (query_->count("--" + name) == 0) continue;
    const auto json = json_argument(io, "--" + name, name == "vector" ? vector_ : filter_);
    if (!json) return json.error();
    w.member_raw(name, *json);
  }
  if (!text_.empty()) w.member("text", text_);
  if (!using_.empty()) w.member("using", using_);
  if (!mode_.empty()) w.member("mode", mode_);
  if (alpha_) w.member("alpha", *alpha_);
  if (limit_) w.member("limit", *limit_);
  if (offset_) w.member("offset", *offset_);
  if (threshold_) w.member("threshold", *threshold_);
  if (const auto* candidates = query_->get_option("--rerank-candidates"); candidates->count() > 0)
    w.key("rerank").begin_object().member("candidates", candidates->as<std::uint64_t>()).end_object();
  else if (rerank_)
    w.member("rerank", true);
  if (diversity_) w.member("diversity", *diversity_);
  if (!group_by_.empty()) w.member("group_by", group_by_);
  if (group_size_) w.member("group_size", *group_size_);
  if (!fields_.empty()) w.member("with_payload", fields_);
  if (with_vectors_) w.member("with_vector", true);
  if (ef_) w.member("ef", *ef_);
  if (exact_) w.member("exact", true);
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
  const auto done = api.post("/collections/" + encode_segment(collection_) + "/points", std::move(body));
  if (!done) return done.error();
  if (context.json())
    context.io.out << done->to_text() << '\n';
  else
    context.io.out << shown((*done)["inserted"]) << " inserted, " << shown((*done)["updated"]) << " updated\n";
  return exit_code::ok;
}

outcome<exit_code> point_commands::run(command_context& context) const {
  if (upsert_->parsed()) return run_upsert(context);
  const auto body = query_body(context.io);
  if (!body) return body.error();
  return print_search(context, collection_, *body, query_->count("--allow-partial") > 0);
}

}  // namespace waggle::ctl
