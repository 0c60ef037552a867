// `wagglectl graph import`: reads the sources, checks them, writes them, and reports.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>
#include <utility>

#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "tools/wagglectl/graph/graph_check.hpp"
#include "tools/wagglectl/graph/graph_export.hpp"
#include "tools/wagglectl/graph/graph_writer.hpp"
#include "tools/wagglectl/graph/result_text.hpp"
#include "tools/wagglectl/import/import_ledger.hpp"
#include "tools/wagglectl/import/interruption.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
using std::chrono::steady_clock;

constexpr std::size_t rejects_shown = 20;
constexpr std::size_t relationships_compared = 16;

class graph_importer {
 public:
  graph_importer(command_context& context, const graph_import_options& options, const retry_policy& policy)
      : context_(context),
        io_(context.io),
        options_(options),
        settings_{options},
        graph_(batch_sender(http_client(context.where, context.client), policy, [this](int ms) { return pause(ms); })),
        check_(options.create_nodes) {}

  outcome<exit_code> run() {
    auto done = check_and_write();
    if (signals_.signal() != 0 && !done)
      done =
          command_failure(signals_.signal() == SIGINT ? exit_code::interrupted : exit_code::terminated, "Interrupted");
    if (!done) return with_progress(done.error());
    if (const auto removed = remove_temporary_ids(); !removed) return removed.error();
    report();
    return refuses_rejects() ? exit_code::failed : exit_code::ok;
  }

 private:
  struct source_survey {
    graph_counts counts;
    std::vector<graph_record> first_relationships;
  };

  bool refuses_rejects() const { return rejected_ > 0 && !options_.allow_rejects; }

  bool pause(int ms) const {
    const auto until = steady_clock::now() + std::chrono::milliseconds(ms);
    while (connected_ && signals_.signal() == 0 && steady_clock::now() < until)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return connected_ && signals_.signal() == 0;
  }

  void warn(std::string text) {
    io_.err << "warning: " << escape_controls(text) << '\n';
    warnings_.push_back(std::move(text));
  }

  /// Ends at the first failure of `use`, or at a signal.
  template <class Use>
  outcome<void> scan(graph_source& source, Use&& use) {
    outcome<void> used;
    const auto read = source.scan([&](const graph_record& record) {
      used = signals_.signal() == 0 ? use(record) : command_failure(exit_code::interrupted, "Interrupted");
      return used.has_value();
    });
    if (!read) return command_failure(exit_code::failed, read.error().message);
    return used;
  }

  outcome<void> check_and_write() {
    auto sources = open_graph_sources(settings_);
    if (!sources) return sources.error();
    sources_ = std::move(*sources);
    if (auto loaded = load_progress(); !loaded) return loaded;
    if (auto reached = reach_node(); !reached) return reached;
    if (auto read = survey(); !read) return read;
    if (auto known = check_option_names(); !known) return known;
    if (auto compared = check_.compare(size_.counts.nodes > 0 ? &graph_ : nullptr); !compared) return compared;
    if (auto listed = list_rejects(); !listed) return listed;
    if (refuses_rejects()) return {};
    if (auto agreed = check_graph(); !agreed) return agreed;
    if (context_.global.dry_run) return {};
    graph_writer writer(io_, graph_, state_file_, state_, options_.batch_records, counts_.total());
    auto written = write(writer);
    if (written) written = create_indexes();
    writer.close(written.has_value());
    state_ = writer.state();
    requests_ = writer.requests();
    retries_ = writer.retries();
    for (const auto& warning : writer.warnings()) warn(warning);
    return written;
  }

  outcome<void> create_indexes() {
    for (const auto& source : sources_)
      for (const auto& statement : source->index_statements())
        if (const auto made = graph_.execute(statement); !made) return made.error();
    return {};
  }

  /// The last step, because --resume recognizes the nodes by these ids.
  outcome<void> remove_temporary_ids() {
    if (state_.done.total() == 0 || context_.global.dry_run || refuses_rejects() ||
        std::ranges::none_of(sources_, &graph_source::has_temporary_ids))
      return {};
    const auto match = "MATCH (n) WHERE n._id STARTS WITH '" + std::string(temporary_id_prefix) + "' ";
    const auto step =
        match + "WITH n LIMIT " + std::to_string(options_.batch_records) + " REMOVE n._id RETURN DISTINCT true";
    for (;;) {
      const auto removed =
          signals_.signal() == 0 ? graph_.execute(step) : command_failure(exit_code::interrupted, "Interrupted");
      if (!removed)
        return command_failure(removed.error().code,
                               removed.error().message + "; the graph is imported, but nodes still have temporary ids",
                               "run " + match + "CALL { WITH n REMOVE n._id } IN TRANSACTIONS");
      if ((*removed)["rows"].size() == 0) return {};
    }
  }

  outcome<void> load_progress() {
    std::string first;
    std::string all = ":graph" + context_.client.tenant;
    for (const auto& source : sources_) {
      for (const auto& file : source->files()) {
        std::error_code ignored;
        const auto path =
            std::filesystem::absolute(file.copy ? "pipe" : file.path, ignored).lexically_normal().string();
        if (first.empty()) first = path;
        all += '\n' + path;
      }
    }
    state_file_ = state_path(first, context_.where.text(), all);
    state_.run_id = new_uuid_v4();
    if (options_.restart) return {};
    auto earlier = graph_import_state::load(state_file_);
    if (!earlier) return earlier.error();
    if (!*earlier) return {};
    state_ = std::move(**earlier);
    resumed_at_ = state_.done;
    if (options_.resume) return {};
    return command_failure(exit_code::conflict, "An import of these files was interrupted",
                           "add --resume to continue it, or --restart to send everything again");
  }

  outcome<void> reach_node() {
    const auto size = graph_.size();
    connected_ = true;
    if (size) {
      size_ = *size;
      return {};
    }
    if (!context_.global.dry_run || size.error().code != exit_code::unreachable) return size.error();
    warn(size.error().message + "; the files are checked as if the graph were empty");
    return {};
  }

  outcome<void> survey() {
    for (const auto& source : sources_) {
      auto& seen = surveys_.emplace_back();
      bool has_records = false;
      auto read = scan(*source, [&](const graph_record& record) {
        has_records = true;
        check_.see(record);
        if (!record.problem.empty()) return outcome<void>();
        ++seen.counts.of(record.kind);
        if (record.kind == entity_kind::relationship && seen.first_relationships.size() < relationships_compared)
          seen.first_relationships.push_back(record);
        return outcome<void>();
      });
      if (!read) return read;
      counts_.nodes += seen.counts.nodes;
      counts_.relationships += seen.counts.relationships;
      if (!context_.json()) print_layout(*source, seen.counts);
      if (!has_records) warn(source->files().front().name + " has no records");
      for (auto& warning : source->warnings()) warn(std::move(warning));
    }
    return {};
  }

  void print_layout(const graph_source& source, const graph_counts& counts) const {
    std::string names;
    for (const auto& file : source.files()) names += (names.empty() ? "" : ", ") + file.name;
    io_.err << escape_controls(names) << ": " << counts.text() << '\n';
    std::vector<std::pair<std::string, std::string>> lines;
    for (const auto& [what, text] : source.layout()) lines.emplace_back("  " + what, escape_controls(text));
    print_pairs(io_.err, lines);
  }

  outcome<void> check_option_names() const {
    const auto unknown = [](const std::string& name, const char* option) {
      return command_failure(exit_code::usage, "No file has the field " + in_quotes(name) + " of " + option);
    };
    for (const auto& [names, option] : {std::pair(&options_.id_fields, "--id-field"),
                                        {&options_.label_fields, "--label-field"},
                                        {&options_.start_fields, "--start-field"},
                                        {&options_.end_fields, "--end-field"},
                                        {&options_.type_fields, "--type-field"}})
      for (const auto& name : *names)
        if (!settings_.names_seen.contains(name) && !settings_.names_seen.contains(lower_ascii(name)))
          return unknown(name, option);
    for (const auto& declared : settings_.types)
      if (!settings_.names_seen.contains(declared.first)) return unknown(declared.first, "--column-type");
    return {};
  }

  /// Reads the sources again if some records are rejected, which only the lookup of the ids has settled.
  outcome<void> list_rejects() {
    std::ofstream file;
    if (!options_.rejects_file.empty()) file.open(options_.rejects_file, std::ios::binary);
    const auto note = [&](const graph_record& record) {
      const auto problem = check_.problem_of(record);
      if (problem.empty()) return outcome<void>();
      if (record.problem.empty()) --counts_.of(record.kind);
      std::string entry;
      json_writer w(entry);
      w.begin_object().member("file", record.place.file->name).member("line", record.place.position);
      w.member("reason", problem).end_object();
      if (file.is_open()) file << entry << '\n';
      if (++rejected_ > rejects_shown) return outcome<void>();
      io_.err << "rejected " << escape_controls(record.place.text() + ": " + problem) << '\n';
      sample_rejects_.push_back(std::move(entry));
      return outcome<void>();
    };
    for (const auto& source : sources_)
      if (auto read = check_.has_rejects() ? scan(*source, note) : outcome<void>(); !read) return read;
    counts_.nodes += check_.implied_nodes().size();
    if (rejected_ > rejects_shown) io_.err << rejected_ - rejects_shown << " more rejected; --rejects FILE lists all\n";
    if (!options_.rejects_file.empty() && !file.flush())
      return command_failure(exit_code::failed, "Cannot write " + options_.rejects_file);
    return {};
  }

  outcome<void> check_graph() {
    const auto& done = state_.done;
    if (size_.counts.nodes < done.nodes || size_.counts.relationships < done.relationships ||
        check_.find_nodes(0, done.nodes, false).count > 0)
      return command_failure(exit_code::conflict, "The graph lacks records that the interrupted import has written",
                             "give the same files, options and credential, or begin again with --restart");
    const auto taken = check_.find_nodes(done.total() + state_.pending, UINT64_MAX, true);
    if (taken.count > 0 && options_.on_conflict == "error")
      return command_failure(
          exit_code::conflict,
          "The graph already has the id of " + counted(taken.count, "node") + ", such as " + taken.first,
          "--on-conflict match keeps the graph's nodes, and --on-conflict replace overwrites them");
    if (done.total() + state_.pending > 0) return {};
    const graph_counts after{size_.counts.nodes + check_.new_nodes(),
                             size_.counts.relationships + counts_.relationships};
    const bool nodes_exceed = check_.new_nodes() > 0 && after.nodes > size_.limits.nodes;
    if (nodes_exceed || (counts_.relationships > 0 && after.relationships > size_.limits.relationships))
      return command_failure(exit_code::failed,
                             "The graph would have " + after.text() + ", and its quota is " +
                                 (nodes_exceed ? counted(size_.limits.nodes, "node")
                                               : counted(size_.limits.relationships, "relationship")));
    return confirm_repeats();
  }

  /// Relationships have no ids, so a file that was imported before shows only in its first ones being there.
  outcome<void> confirm_repeats() {
    for (auto& seen : surveys_) {
      std::erase_if(seen.first_relationships,
                    [this](const auto& record) { return !check_.problem_of(record).empty(); });
      if (seen.first_relationships.empty() || size_.counts.relationships == 0) continue;
      const auto repeated = graph_.has_all(seen.first_relationships);
      if (!repeated) return repeated.error();
      if (!*repeated) continue;
      warn("the graph already has relationships like the first ones of " +
           seen.first_relationships.front().place.file->name);
      if (auto agreed = confirm(io_, "Adding them again", context_.global.yes || context_.global.dry_run); !agreed)
        return agreed;
    }
    return {};
  }

  outcome<void> write_all(graph_writer& writer, entity_kind kind) {
    for (std::size_t i = 0; i < sources_.size(); ++i) {
      if (surveys_[i].counts.of(kind) == 0) continue;
      if (auto begun = writer.begin({kind, options_.on_conflict, sources_[i]->temporal_properties()}); !begun)
        return begun;
      auto added = scan(*sources_[i], [&](const graph_record& record) {
        return record.kind == kind && check_.problem_of(record).empty() ? writer.add(record) : outcome<void>();
      });
      if (!added) return added;
    }
    return {};
  }

  outcome<void> write(graph_writer& writer) {
    if (auto nodes = write_all(writer, entity_kind::node); !nodes) return nodes;
    if (auto begun = writer.begin({entity_kind::node, "match", {}}); !begun) return begun;
    graph_record implied;
    for (const auto& id : check_.implied_nodes()) {
      if (signals_.signal() != 0) return command_failure(exit_code::interrupted, "Interrupted");
      implied.id = id;
      if (auto added = writer.add(implied); !added) return added;
    }
    if (auto relationships = write_all(writer, entity_kind::relationship); !relationships) return relationships;
    if (auto finished = writer.finish(); !finished) return finished;
    if (writer.state().done.total() == counts_.total()) return {};
    return command_failure(exit_code::failed, "A file has changed since it was checked");
  }

  command_failure with_progress(command_failure failed) const {
    if (state_.done.total() + state_.pending == 0) {
      if (failed.code != exit_code::usage) failed.message += "; nothing was written";
      return failed;
    }
    failed.message += "; the import has written " + state_.done.text();
    if (state_.pending > 0) failed.message += ", and perhaps the next " + counted(state_.pending, "record");
    if (failed.remedy.find("--restart") == std::string::npos)
      failed.remedy +=
          std::string(failed.remedy.empty() ? "" : "; then ") + "the same command with --resume continues from there";
    return failed;
  }

  void report() const {
    const auto elapsed = steady_clock::now() - began_;
    const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(elapsed).count();
    const bool dry_run = context_.global.dry_run;
    const auto& counts = dry_run ? counts_ : state_.done;
    if (refuses_rejects() && !dry_run)
      print_failure(io_.err, {exit_code::failed, counted(rejected_, "record") + " rejected, so nothing was written",
                              "repair the files, or add --allow-rejects to import the other records"});
    if (context_.json()) {
      std::string text;
      json_writer w(text);
      w.begin_object()
          .member("dry_run", dry_run)
          .member("nodes", counts.nodes)
          .member("relationships", counts.relationships);
      w.member("rejected", rejected_).member("resumed_at", resumed_at_.total()).member("batches", requests_);
      w.member("retries", retries_)
          .member("duration_ms", ms)
          .member("warnings", warnings_)
          .key("sample_rejects")
          .begin_array();
      for (const auto& entry : sample_rejects_) w.raw(entry);
      w.end_array().end_object();
      io_.out << escape_controls(text) << '\n';
      return;
    }
    if (refuses_rejects() && !dry_run) return;
    io_.out << counts.text() << (dry_run ? " could be imported, " : " imported, ") << rejected_ << " rejected, "
            << (ms < 1000 ? std::to_string(ms) + "ms" : format_seconds(std::chrono::duration<double>(elapsed).count()));
    if (retries_ > 0) io_.out << ", " << retries_ << (retries_ == 1 ? " retry" : " retries");
    if (resumed_at_.total() > 0) io_.out << "; " << resumed_at_.text() << " were done before";
    io_.out << '\n';
  }

  command_context& context_;
  console& io_;
  const graph_import_options& options_;
  steady_clock::time_point began_ = steady_clock::now();
  interruption signals_{[] {}};
  bool connected_ = false;  ///< the first request is not retried, so that a wrong endpoint shows at once
  source_settings settings_;
  graph_sources sources_;
  std::vector<source_survey> surveys_;  ///< of each source
  graph_client graph_;
  graph_size size_;  ///< of the graph, before the import
  graph_check check_;
  graph_counts counts_;  ///< of the records to write
  std::string state_file_;
  graph_import_state state_;
  graph_counts resumed_at_;
  std::uint64_t rejected_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t retries_ = 0;
  std::vector<std::string> sample_rejects_;  ///< JSON objects
  std::vector<std::string> warnings_;
};
}  // namespace

outcome<exit_code> run_graph_import(command_context& context, const graph_import_options& options,
                                    const retry_policy& policy) {
  return graph_importer(context, options, policy).run();
}

}  // namespace waggle::ctl
