#include "tools/wagglectl/documents/document_import.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <ostream>
#include <set>
#include <thread>

#include "tools/wagglectl/documents/document_run.hpp"
#include "tools/wagglectl/import/collection_checks.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {
namespace {

bool is_single_document(const source_file& file, const import_options& options) {
  if (options.format != "auto") return options.format == "documents";
  if (const auto format = extracted_format(file.path); !format.empty()) return format != "xlsx";
  const auto stream = source_stream::open(file.path, file.format, options.encoding);
  return stream && (*stream)->format() == source_format::documents;
}

bool has_only_documents(const source_list& sources, const import_options& options) {
  const auto& reader = options.reader;
  // The text of a document is its `content`, beside which its `title` can be a text field.
  const bool names_other_text = reader.text_field_given && !has_field(reader.text_fields, "content");
  const bool names_fields = reader.id_field_given || names_other_text || !reader.vector_field.empty();
  if (!sources.resumable || sources.exported || reader.describes_table() || names_fields) return false;
  if (!sources.several) return is_single_document(sources.files.front(), options);
  return std::ranges::all_of(sources.files, [](const source_file& file) { return file.format == "documents"; });
}

class document_import {
 public:
  document_import(command_context& context, const import_options& options, const retry_policy& policy)
      : context_(context),
        options_(options),
        loader_(options),
        node_(batch_sender(client(), policy, [this](int ms) { return pause(ms); }), options.collection) {}

  /// Its failure is the reason why not.
  outcome<void> check_applies() {
    if (auto listed = list_files(); !listed) return listed;
    auto found = target_collection(client(), options_.collection).find();
    if (!found && !context_.global.dry_run) return found.error();
    if (!found) {
      unreachable_ = found.error().message;
      return {};
    }
    collection_ = std::move(*found);
    if (!context_.global.dry_run)
      if (auto supported = node_.check_support(); !supported) return supported;
    if (!collection_) return {};
    auto known = node_.list("");
    if (!known) return known.error();
    known_ = std::move(*known);
    if (collection_->points > 0 && known_.empty() && !is_required())
      return command_failure(exit_code::conflict, "The collection keeps its chunking");
    return {};
  }

  /// `importer` could not do it either.
  bool is_required() const {
    const auto is_extracted = [](const source_file& file) { return !extracted_format(file.path).empty(); };
    const bool needs_extractor =
        options_.format == "auto" && !files_.empty() && std::ranges::all_of(files_, is_extracted);
    return options_.sync || options_.no_wait || !options_.source_name.empty() || needs_extractor;
  }

  outcome<import_report> run() {
    const auto began = std::chrono::steady_clock::now();
    report_.dry_run = context_.global.dry_run;
    if (auto ready = prepare_extractor(); !ready) return ready.error();
    const document_origins origins(options_, ignored_);
    if (auto agreed = confirm_removal(origins); !agreed) return agreed.error();
    if (auto ready = collection_ ? check_collection() : create_collection(); !ready) return ready.error();
    describe();
    import_ledger::setup how{
        .rejects_file = options_.rejects_file, .append_rejects = options_.resume, .files = report_.files};
    how.shows_progress = false;
    auto& ledger = ledger_.emplace(context_.io, import_state(), std::move(how));
    if (auto opened = ledger.open(); !opened) return opened.error();
    interruption signals([&ledger] { ledger.stop({exit_code::interrupted, "Interrupted"}); });
    const bool has_ttl = collection_ && collection_->has_ttl;
    auto done =
        document_run({context_.io, options_, files_, known_, origins, loader_, node_, ledger, report_.dry_run, has_ttl})
            .run(report_);
    if (auto closed = ledger.close(true); !closed) return closed.error();
    if (!done) return stopped(done.error(), signals.signal());
    report_.samples = ledger.sample_rejects();
    report_.duration_ms =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began).count();
    return std::move(report_);
  }

 private:
  http_client client() const { return {context_.where, context_.client}; }

  bool pause(int ms) {
    if (!ledger_) std::this_thread::sleep_for(std::chrono::milliseconds(ms));
    return !ledger_ || ledger_->pause(ms);
  }

  outcome<void> list_files() {
    std::error_code error;
    const auto& first = options_.sources.front();
    const bool is_one_folder = options_.sources.size() == 1 && !std::filesystem::is_regular_file(first, error);
    if (!options_.source_name.empty() && !is_one_folder)
      return command_failure(exit_code::usage, "--source names one folder");
    // Otherwise the documents of "a/b" would seem to come from the folder "a".
    if (options_.source_name.find('/') != std::string::npos)
      return command_failure(exit_code::usage, "--source takes a name without '/'");
    // Whether it has nothing or is missing, all that came from it is gone.
    const bool may_be_gone = options_.sync && is_one_folder;
    const bool is_missing = std::filesystem::status(first, error).type() == std::filesystem::file_type::not_found;
    auto listed = list_sources(options_);
    if (!listed || (may_be_gone && is_missing && !listed->several)) {
      emptiness_ = listed ? "Cannot open " + first + ": No such file or directory" : listed.error().message;
      if (may_be_gone && (is_missing || emptiness_.starts_with("There is nothing"))) return {};
      return command_failure(exit_code::usage, emptiness_);
    }
    if (!has_only_documents(*listed, options_))
      return command_failure(exit_code::usage,
                             "--sync, --source and --no-wait are for files of documents, not of records");
    several_ = listed->several;
    ignored_ = std::move(listed->ignored);
    files_ = std::move(listed->files);
    std::ranges::move(listed->extracted, std::back_inserter(files_));
    report_.summary.layout.notes = std::move(listed->notes);
    return {};
  }

  /// Without it, a folder's other documents are imported, and the loader rejects these.
  outcome<void> prepare_extractor() {
    const auto needs_it = [](const source_file& file) { return !extracted_format(file.path).empty(); };
    if (std::ranges::none_of(files_, needs_it)) return {};
    const auto started = loader_.start_extractor();
    if (started) return {};
    std::vector<std::string> unreadable;
    for (const auto& file : files_)
      if (!loader_.can_read(file)) unreadable.push_back(file.name);
    if (unreadable.size() == files_.size())
      return command_failure(exit_code::usage, "Cannot read " + name_list(unreadable), started.error().message);
    report_.warnings.push_back(
        (unreadable.empty() ? "HTML is stored with its markup" : "cannot read " + name_list(unreadable)) + ". " +
        started.error().message);
    return {};
  }

  /// Of the documents with these hashes, those whose content no file has under another name.
  std::size_t count_lost(std::vector<std::string> hashes) const {
    std::set<std::string> present;
    for (const auto& file : files_)
      if (const auto hash = loader_.hash_of(file)) present.insert(content_hash(*hash));
    std::erase_if(hashes, [&present](const std::string& hash) { return present.contains(content_hash(hash)); });
    return hashes.size();
  }

  /// A folder that has lost many of its files may only lack a mount.
  outcome<void> confirm_removal(const document_origins& origins) {
    if (!options_.sync) return {};
    std::size_t covered = 0;
    std::vector<std::string> hashes;
    for (const auto& [id, known] : known_) {
      if (origins.covers(known.source)) ++covered;
      if (origins.is_gone(known.source)) hashes.push_back(known.hash);
    }
    static constexpr std::size_t unasked_max = 10, unasked_share = 4;
    const auto is_large = [covered](std::size_t count) {
      return count > std::max(unasked_max, covered / unasked_share);
    };
    const auto gone = hashes.size();
    if (files_.empty() && gone == 0) return command_failure(exit_code::usage, emptiness_);
    if (files_.empty())
      context_.io.err << printable(emptiness_) << '\n';
    else if (is_large(gone) && is_large(count_lost(std::move(hashes))))
      context_.io.err << "The files of " << gone << " of " << covered << " documents are gone or excluded\n";
    else
      return {};
    return confirm(context_.io,
                   "Remove the " + std::to_string(gone) + (gone == 1 ? " document" : " documents") +
                       " that came from " + printable(options_.sources.front()),
                   context_.global.yes || report_.dry_run);
  }

  outcome<void> check_collection() {
    report_.summary.collection = describe_collection(options_.collection, *collection_);
    if (!known_.empty()) report_.summary.collection += "; a document replaces the one with its id";
    report_.summary.embeds_texts = collection_->embeds_texts;
    check_text_fields(options_.collection, *collection_, options_.reader.text_fields, report_.warnings);
    return check_settings(options_, *collection_, "");
  }

  outcome<void> create_collection() {
    const auto metric = options_.metric.empty() ? "cosine" : options_.metric;
    auto& state = report_.summary.collection;
    state = in_quotes(options_.collection) +
            (options_.create ? " is new, with the metric " + metric : " does not exist; add --create");
    if (!unreachable_.empty()) state = in_quotes(options_.collection) + " was not checked: " + unreachable_;
    report_.summary.embeds_texts = options_.embedding_provider != no_provider;
    if (report_.dry_run && options_.embedding_provider.empty() && unreachable_.empty())
      report_.summary.embeds_texts = !target_collection(client(), options_.collection).default_model().empty();
    if (report_.dry_run) return {};
    if (!options_.create) return no_such_collection(options_.collection);
    new_collection wanted{options_.reader.dimension, metric, options_.embedding_provider, options_.language};
    wanted.text_fields = options_.reader.text_fields;
    const auto made = target_collection(client(), options_.collection).create(wanted, std::nullopt, report_.warnings);
    if (!made) return made.error();
    report_.summary.embeds_texts = made->embeds_texts;
    if (!made->has_model() && options_.embedding_provider.empty())
      report_.summary.layout.notes.emplace_back(found_by_words);
    return {};
  }

  void describe() {
    auto& summary = report_.summary;
    summary.format = format_name(source_format::documents);
    summary.files = files_.size();
    summary.layout.id = "each file's path";
    summary.layout.text = "each file's content";
    if (options_.reader.payload_wanted("file_path")) summary.layout.payload.emplace_back("file_path", "text");
    for (const auto& file : files_)
      if (several_) report_.files.push_back(file.path);
    if (!context_.json()) print_summary(context_.io.err, summary);
    for (const auto& warning : report_.warnings) context_.io.err << "warning: " << printable(warning) << '\n';
  }

  command_failure stopped(command_failure why, int signal) const {
    if (signal != 0) why = {signal == SIGINT ? exit_code::interrupted : exit_code::terminated, "Interrupted"};
    const auto loaded = report_.counts.accepted + report_.resumed_at;
    why.message += "; " + std::to_string(loaded) + (loaded == 1 ? " record was loaded" : " records were loaded");
    if (why.remedy.empty())
      why.remedy = "the node goes on embedding those; the same command with --resume continues where it stopped";
    return why;
  }

  command_context& context_;
  const import_options& options_;
  document_loader loader_;
  std::optional<import_ledger> ledger_;
  document_client node_;
  std::vector<source_file> files_;
  std::vector<std::string> ignored_;
  bool several_ = true;
  std::string emptiness_;    ///< why there are no files
  std::string unreachable_;  ///< why a dry run could not ask the node
  std::optional<collection_facts> collection_;
  known_documents known_;
  import_report report_;
};

}  // namespace

outcome<std::optional<import_report>> import_documents(command_context& context, const import_options& options,
                                                       const retry_policy& policy) {
  document_import documents(context, options, policy);
  if (const auto applies = documents.check_applies(); !applies) {
    if (documents.is_required()) return applies.error();
    return std::optional<import_report>();
  }
  auto report = documents.run();
  if (!report) return report.error();
  return std::optional(std::move(*report));
}

}  // namespace waggle::ctl
