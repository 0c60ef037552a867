#include "tools/wagglectl/import/collection_checks.hpp"
#include "tools/wagglectl/import/importer.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <iostream>
#include <thread>

#include "base/uuid.hpp"
#include "tools/wagglectl/import/searched_texts.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t records_inspected = 16;
constexpr auto documents_remedy = "import documents by themselves, with --sync";

command_failure usage(std::string text, std::string remedy = {}) {
  return {exit_code::usage, std::move(text), std::move(remedy)};
}
std::int64_t ms_since(std::chrono::steady_clock::time_point began) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began).count();
}
bool is_record(const source_event& event) { return event.what == read_event::record; }
}  // namespace

outcome<void> importer::find_sources() {
  auto listed = list_sources(options_);
  if (!listed) return usage(listed.error().message);
  sources_ = std::move(*listed);
  if (sources_.files.empty()) {
    std::vector<std::string> names;
    for (const auto& file : sources_.extracted) names.push_back(file.name);
    return usage("Cannot read " + name_list(names) + " as records", documents_remedy);
  }
  const std::string& first = sources_.files.front().path;
  if (!sources_.resumable) {
    if (first == "-") return {};
    // A pipe must not be opened only to see whether it is there.
    std::error_code error;
    if (std::filesystem::exists(first, error)) return {};
    return usage("Cannot open " + first + ": " + (error ? error.message() : "No such file or directory"));
  }
  std::vector<std::string> paths;
  for (const auto& file : sources_.files) paths.push_back(file.path);
  auto print = sources_.several ? fingerprint_files(paths) : fingerprint_file(first);
  if (!print) return usage(print.error().message);
  fingerprint_ = *print;
  state_file_ = state_path(sources_.several ? options_.sources.front() : first, where_.text() + client_.tenant, options_.collection);
  return {};
}

import_state importer::fresh_state() const {
  import_state fresh;
  fresh.run_id = new_uuid_v4();
  fresh.endpoint = where_.text();
  fresh.collection = options_.collection;
  fresh.source = fingerprint_;
  return fresh;
}

outcome<import_state> importer::first_state() {
  if (!options_.resume) return fresh_state();
  if (!sources_.resumable) return usage("Standard input or a pipe cannot be resumed", "import from a file");
  auto kept = load_state(state_file_);
  if (!kept && kept.error().code == ec::not_found) {
    io_.err << "there is no unfinished import of " << printable(options_.sources.front()) << " into '"
            << printable(options_.collection) << "'; it begins at the start\n";
    return fresh_state();
  }
  if (!kept) return command_failure(exit_code::failed, kept.error().message, "leave out --resume to begin again");
  if (!(kept->source == fingerprint_))
    return command_failure(exit_code::conflict,
                           options_.sources.front() + " has changed since the import of it stopped",
                           "leave out --resume to begin again; records with the same ids are overwritten");
  resumed_ = true;
  return *kept;
}

void importer::check_target(import_state& start) {
  if (!resumed_ || start.target.empty() || (collection_ && start.target == collection_->created_at)) return;
  io_.err << "'" << printable(options_.collection)
          << "' is not the collection that the import began with; it begins at the start\n";
  resumed_ = false;
  start = fresh_state();
}

outcome<void> importer::adapt_to_collection() {
  reader_options& reader = options_.reader;
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  reader.now_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  reader.accept_expired = reader.own_export = sources_.exported.has_value();
  if (collection_) reader.collection_vectors = collection_->named_vectors;
  // Without --create, an export joins points that release 0.1.0 may have imported with strings for ids.
  reader.integer_ids = (sources_.exported && options_.create) || (collection_ && collection_->has_named_vectors);
  const bool names_none = options_.embedding_provider == no_provider;
  reader.embeds_texts = collection_ ? collection_->embeds_texts : !names_none;
  if (!collection_ && options_.embedding_provider.empty() && !sources_.exported && unreachable_.empty())
    reader.embeds_texts = !target_collection(http_client(where_, client_), options_.collection).default_model().empty();
  summary_.embeds_texts = reader.embeds_texts;
  // Only a collection that was set up with a model can be expected to embed texts as the other vectors were, and only
  // one whose vector is optional to do without.
  reader.reject_missing_vectors = !options_.embed_missing && !names_none && (!collection_ || collection_->hashes_words || (!collection_->embeds_texts && !collection_->optional_vector));
  if (!collection_) {
    if (sources_.exported && (reader.dimension == 0 || sources_.exported->has_named_vectors))
      reader.dimension = sources_.exported->dimension;
    return {};
  }
  if (reader.dimension && collection_->dimension && reader.dimension != collection_->dimension)
    return command_failure(exit_code::conflict, "The collection '" + options_.collection + "' has dimension " +
                                                    std::to_string(collection_->dimension) + ", not " +
                                                    std::to_string(reader.dimension));
  if (collection_->dimension) reader.dimension = collection_->dimension;
  return {};
}

void importer::describe_source(const std::deque<source_event>& first) {
  summary_.format = format_name(chain_->format());
  summary_.files = sources_.files.size();
  summary_.layout = chain_->layout();
  if (sources_.exported) summary_.layout.metric = metric_option(sources_.exported->metric);
  summary_.layout.notes.insert(summary_.layout.notes.end(), sources_.notes.begin(), sources_.notes.end());
  summary_.generated_ids = std::string("made from ") + (sources_.several ? "the file's path and " : "") +
                           (summary_.layout.counts_lines ? "the line number" : "the record's number");
  for (const auto& event : first)
    if (is_record(event) && summary_.dimension == 0) summary_.dimension = event.record.vector.size();
  if (const auto record = std::find_if(first.begin(), first.end(), is_record); record != first.end())
    summary_.generated_ids += ", such as " + in_quotes(record->record.id);
}

outcome<void> importer::plan_collection(const std::deque<source_event>& first, bool dry_run) {
  const auto& exported = sources_.exported;
  const auto record = std::find_if(first.begin(), first.end(), is_record);
  // Text only: the node's default dimension.
  const std::size_t dimension = options_.reader.dimension ? options_.reader.dimension : summary_.dimension;
  const bool creates = options_.create && unreachable_.empty();
  // A dry run goes on to name every record that is rejected.
  if (creates && !(dry_run && first.front().what == read_event::reject) && !exported && dimension == 0 &&
      record == first.end()) {
    if (first.front().what == read_event::end)
      return usage("The source has no records, so the dimension of '" + options_.collection + "' cannot be inferred",
                   "add --dimension N");
    if (first.front().what == read_event::failed) return damaged_source(first.front());
    return usage("No record of " + options_.sources.front() + " can be imported; at " +
                     std::to_string(first.front().record.position) + ": " + first.front().reason,
                 "--dry-run shows how the source is read");
  }
  if (!exported && creates && record != first.end() && record->record.has_named_vectors && summary_.layout.named_vectors.empty())
    return usage("The named vectors of '" + options_.collection + "' cannot be inferred from the source",
                 "create the collection first, or import the file from its export's directory");
  if (creates && !exported && !summary_.embeds_texts && dimension == 0 && !summary_.layout.vector.empty() && summary_.layout.named_vectors.empty() && record != first.end())
    return usage("The first records have no vector, so the dimension of '" + options_.collection + "' cannot be inferred",
                 "add --dimension N, or --no-vector for words alone");
  std::string metric = options_.metric.empty() ? summary_.layout.metric : options_.metric;
  if (exported && exported->has_named_vectors) metric = summary_.layout.metric;
  if (metric.empty()) metric = "cosine";
  rejects_zeros_ = metric == "cosine";
  if (!options_.metric.empty() && metric != options_.metric)
    return command_failure(exit_code::failed, "The export declares its vectors, with the metric " + metric + "; nothing was loaded", "omit --metric");
  summary_.collection = in_quotes(options_.collection) + " is new, with the metric " + metric;
  if (!options_.create) summary_.collection = in_quotes(options_.collection) + " does not exist; add --create";
  if (!unreachable_.empty()) summary_.collection = in_quotes(options_.collection) + " was not checked: " + unreachable_;
  const bool guesses = summary_.layout.text_fields.empty();
  planned_fields_ = guesses ? guess_text_fields(summary_.layout, first) : summary_.layout.text_fields;
  if (dry_run) return {};
  auto made = target_collection(http_client(where_, client_), options_.collection)
                  .create({dimension, metric, options_.embedding_provider, options_.language, summary_.layout.named_vectors, planned_fields_, options_.embed_missing && !summary_.layout.vector.empty()}, exported, warnings_);
  if (!made && !options_.embedding_provider.empty() && summary_.embeds_texts && summary_.dimension != 0)
    return command_failure(made.error().code, made.error().message + "; the source has vectors of dimension " + std::to_string(dimension) + " in " + summary_.layout.vector,
                           "omit --embedding-provider, or add --no-vector to embed the texts instead");
  if (!made) return made.error();
  collection_ = std::move(*made);
  summary_.embeds_texts = collection_->embeds_texts;
  if (!collection_->has_model() && summary_.dimension == 0 && summary_.layout.named_vectors.empty() && !exported && options_.embedding_provider.empty())
    summary_.layout.notes.emplace_back(found_by_words);
  return {};
}

outcome<void> importer::check_existing() {
  const std::string name = in_quotes(options_.collection);
  const std::string& metric = collection_->metric;
  rejects_zeros_ = metric == "cosine";
  summary_.collection = describe_collection(options_.collection, *collection_);
  if (auto agreed = check_settings(options_, *collection_, summary_.layout.metric); !agreed) return agreed;
  if (collection_->points == 0) return {};
  summary_.collection += "; a record replaces the point with its id";
  if (options_.overwrite) return {};
  guard_.emplace(target_collection(http_client(where_, client_), options_.collection), metric == "cosine");
  return {};
}

void importer::settle_texts(const std::deque<source_event>& first) {
  source_layout& layout = summary_.layout;
  const weighted_fields& searched = collection_ ? collection_->text_fields : planned_fields_;
  if (collection_ && (!layout.text_fields.empty() || fills_content(layout, searched)))
    check_text_fields(options_.collection, *collection_, layout.text_fields, warnings_);
  check_named_texts(layout, first, warnings_);
  describe_searched_texts(searched, layout);
  chain_->fit_texts_to(searched, collection_ && collection_->has_model());
}

outcome<void> importer::prepare(const import_state& start, bool dry_run) {
  if (auto adapted = adapt_to_collection(); !adapted) return adapted;
  chain_.emplace(sources_, options_.encoding, options_.reader);
  if (options_.overwrite) chain_->allow_repeats();
  if (auto opened = chain_->open({start.file, start.offset, start.consumed}); !opened) return opened;
  const auto& first =
      chain_->look_ahead(options_.limit ? std::min<std::uint64_t>(options_.limit, records_inspected) : records_inspected);
  if (resumed_) done_bytes_at_start_ = first.front().behind.done_bytes;
  describe_source(first);
  if (auto agreed = collection_ ? check_existing() : plan_collection(first, dry_run); !agreed) return agreed;
  settle_texts(first);
  if (print_summary_) print_summary(io_.err, summary_);
  for (const auto& warning : warnings_) io_.err << "warning: " << printable(warning) << '\n';
  return {};
}

import_ledger::setup importer::ledger_setup() const {
  import_ledger::setup how{state_file_, options_.rejects_file, fingerprint_.size, resumed_, {}, done_bytes_at_start_};
  if (sources_.several)
    for (const auto& file : sources_.files) how.files.push_back(file.path);
  for (const auto& file : sources_.extracted) how.files.push_back(file.path);
  return how;
}

/// Also prints the warnings that came up while reading.
import_report importer::report_of(const import_ledger& ledger) {
  import_report out;
  out.counts = ledger.counts();
  out.samples = ledger.sample_rejects();
  out.files = ledger_setup().files;
  out.summary = summary_;
  out.warnings = warnings_;
  auto later = chain_->finish();
  if (guard_) std::ranges::move(guard_->warnings(), std::back_inserter(later));
  for (auto& warning : later) {
    io_.err << "warning: " << printable(warning) << '\n';
    out.warnings.push_back(std::move(warning));
  }
  return out;
}

/// What is told when the source cannot be read on. The damage is in the file, so going on with it would stop there
/// again.
command_failure importer::damaged_source(const source_event& event) const {
  const std::string& path = sources_.files[event.record.file].path;
  if (event.record.position == 0) return {exit_code::failed, path + ": " + event.reason};
  command_failure out(exit_code::failed, (chain_->layout().counts_lines ? "Line " : "Record ") +
                                             std::to_string(event.record.position) + " of " + path +
                                             " is damaged: " + event.reason);
  out.remedy = "repair the source and import it again";
  if (sources_.resumable) out.remedy += " without --resume, because the file will have changed";
  out.remedy += "; records with the same ids are overwritten";
  return out;
}

outcome<importer::record_places> importer::reject_collisions(import_ledger& ledger) {
  record_places places;
  if (!guard_) return places;
  const auto colliding = guard_->check();
  if (!colliding) return colliding.error();
  for (const auto& record : *colliding) {
    ledger.reject(record);
    places.emplace(record.file, record.position);
  }
  return places;
}

void importer::reject_documents(import_ledger& ledger) const {
  const auto reason = std::string("it cannot be read as records; ").append(documents_remedy);
  for (std::size_t i = 0; i < sources_.extracted.size(); ++i)
    ledger.reject({1, reason, static_cast<std::uint32_t>(sources_.files.size() + i)});
}

/// The reader's side. Batches close when full, when the kind of record changes, and at the end.
void importer::feed(batch_builder& builder, batch_queue& queue, import_ledger& ledger, source_cursor done) {
  source_event event;
  std::uint64_t taken = 0;
  std::uint64_t rejects_waiting = 0;
  const auto hand_over = [&] {
    const auto colliding = reject_collisions(ledger);
    if (!colliding) {
      source_failure_ = colliding.error();
      return false;
    }
    rejects_waiting = 0;
    auto batch = builder.take(done.offset, done.consumed);
    if (!colliding->empty()) keep_items(batch, [&](std::size_t i) { return !colliding->contains({batch.files[i], batch.positions[i]}); });
    batch.rejected_before += colliding->size();
    batch.end_file = done.file;
    batch.done_bytes = done.done_bytes;
    return queue.push(std::move(batch));
  };
  while (!ledger.stopped() && (options_.limit == 0 || taken < options_.limit)) {
    chain_->next(event);
    if (event.what == read_event::end) break;
    if (event.what == read_event::failed) {
      source_failure_ = damaged_source(event);
      hand_over();
      return;
    }
    if (event.what == read_event::reject) {
      ledger.reject({event.record.position, event.reason, event.record.file});
      builder.count_reject();
      ++rejects_waiting;
    } else {
      if (builder.empty() && collection_->has_model()) builder.limit_text_bytes(text_budget_.bytes());
      if (!builder.fits(event.record) && !hand_over()) return;
      if (guard_) guard_->add(event.record);
      builder.add(event.record);
      ++taken;
    }
    done = event.behind;
    // A long stretch of rejects is handed over too, so that --resume does not read it again.
    if ((builder.full() || rejects_waiting >= batch_records_max) && !hand_over()) return;
  }
  if (ledger.stopped()) return;
  if (!hand_over() || event.what == read_event::end || !sources_.resumable) return;
  chain_->next(event);
  limit_reached_ = event.what != read_event::end;
}

void importer::drain(batch_queue& queue, import_ledger& ledger) {
  batch_sender sender(http_client(where_, client_), policy_, [&ledger](int ms) { return ledger.pause(ms); });
  while (auto batch = queue.pop()) {
    const auto began = std::chrono::steady_clock::now();
    auto sent = sender.send(options_.collection, *batch);
    if (!sent) {
      ledger.stop(sent.error());
      queue.close(true);
      return;
    }
    text_budget_.count(batch->text_bytes, std::chrono::steady_clock::now() - began);
    ledger.acknowledge(*batch, *sent);
  }
}

/// A signal is the cause of whatever else went wrong with it; the source's own failure comes after the node's.
std::optional<command_failure> importer::why_stopped(const import_ledger& ledger) const {
  auto failed = ledger.failure();
  if (!failed) failed = source_failure_;
  if (!failed || signal_ == 0) return failed;
  return command_failure(signal_ == SIGINT ? exit_code::interrupted : exit_code::terminated, "Interrupted");
}

outcome<import_report> importer::run() {
  const auto began = std::chrono::steady_clock::now();
  if (auto found = find_sources(); !found) return found.error();
  auto start = first_state();
  if (!start) return start.error();
  auto found = target_collection(http_client(where_, client_), options_.collection).find();
  if (!found) return found.error();
  collection_ = std::move(*found);
  if (!collection_ && !options_.create) return no_such_collection(options_.collection);
  check_target(*start);
  if (auto ready = prepare(*start, false); !ready) return ready.error();
  start->target = collection_->created_at;

  import_ledger ledger(io_, *start, ledger_setup());
  if (auto opened = ledger.open(); !opened) return opened.error();
  reject_documents(ledger);
  batch_builder builder(start->run_id, options_.batch_records, start->next_batch);
  batch_queue queue(std::size_t{options_.connections} * 2);
  {
    interruption signals([&] {
      ledger.stop({exit_code::interrupted, "Interrupted"});
      queue.close(true);
    });
    std::vector<std::jthread> senders;
    for (std::uint32_t i = 0; i < options_.connections; ++i) senders.emplace_back([&] { drain(queue, ledger); });
    feed(builder, queue, ledger, {start->file, start->offset, start->consumed});
    queue.close(false);
    senders.clear();
    signal_ = signals.signal();
  }
  const auto failed = why_stopped(ledger);
  if (auto closed = ledger.close(!failed && !limit_reached_); !closed) return closed.error();
  import_report report = report_of(ledger);
  const auto loaded = start->accepted + ledger.counts().accepted;
  if (failed) {
    command_failure out = *failed;
    out.message += "; " + std::to_string(loaded) + (loaded == 1 ? " record was loaded" : " records were loaded");
    if (out.remedy.empty() && sources_.resumable)
      out.remedy = "the same command with --resume continues where it stopped";
    return out;
  }
  report.stopped_at_limit = limit_reached_;
  report.resumed_at = start->accepted;
  report.rejected_before = start->rejected;
  report.duration_ms = ms_since(began);
  return report;
}

outcome<import_report> importer::check_only() {
  const auto began = std::chrono::steady_clock::now();
  if (auto found = find_sources(); !found) return found.error();
  state_file_.clear();
  if (auto found = target_collection(http_client(where_, client_), options_.collection).find())
    collection_ = std::move(*found);
  else
    unreachable_ = found.error().message;
  if (auto ready = prepare({}, true); !ready) return ready.error();
  import_ledger ledger(io_, {}, ledger_setup());
  if (auto opened = ledger.open(); !opened) return opened.error();
  reject_documents(ledger);
  std::uint64_t collisions = 0;
  const auto check_collisions = [&] {
    auto colliding = reject_collisions(ledger);
    if (colliding) collisions += colliding->size();
    return colliding;
  };
  source_event event;
  for (std::uint64_t taken = 0; options_.limit == 0 || taken < options_.limit;) {
    chain_->next(event);
    if (event.what == read_event::end || event.what == read_event::failed) break;
    const auto& vector = event.record.vector;
    if (is_record(event) && rejects_zeros_ && !vector.empty() && std::ranges::all_of(vector, [](float x) { return x == 0; })) {
      event.what = read_event::reject;
      event.reason = "its vector is all zero, which a cosine collection does not take";
    }
    if (guard_ && is_record(event)) guard_->add(event.record);
    if (guard_ && guard_->full(options_.batch_records))
      if (const auto checked = check_collisions(); !checked) return checked.error();
    if (is_record(event))
      ++taken;
    else
      ledger.reject({event.record.position, event.reason, event.record.file});
    ledger.count_checked(is_record(event) ? 1 : 0, event.behind.done_bytes);
  }
  if (const auto checked = check_collisions(); !checked) return checked.error();
  if (auto closed = ledger.close(event.what == read_event::end); !closed) return closed.error();
  import_report report = report_of(ledger);
  if (event.what == read_event::failed) return damaged_source(event);
  report.counts.accepted -= collisions;
  report.dry_run = true;
  report.duration_ms = ms_since(began);
  return report;
}

}  // namespace waggle::ctl
