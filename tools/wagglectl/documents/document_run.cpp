#include "tools/wagglectl/documents/document_run.hpp"

#include <algorithm>
#include <numeric>
#include <ostream>
#include <span>

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/documents/renames.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

constexpr int backlog_poll_ms = 1000;

std::uint64_t bytes_of(const std::vector<source_file>& files) {
  return std::transform_reduce(files.begin(), files.end(), std::uint64_t{0}, std::plus(),
                               [](const source_file& file) { return file.bytes; });
}

/// The members of `inherited`, which may be "", but for those that say where its file was.
std::string with_inherited(const std::string& own, const std::string& inherited) {
  json_parser own_parser, inherited_parser;
  const auto from_file = own_parser.parse(own), earlier = inherited_parser.parse(inherited);
  if (!from_file || !earlier || !earlier->is_object()) return own;
  std::string metadata;
  json_writer w(metadata);
  w.begin_object();
  const auto names_file = [](std::string_view key) { return key == "file_path" || key == "source_id"; };
  for (const auto member : from_file->as_object())
    if (names_file(member.key)) w.member_raw(member.key, json_value(member.value).to_text());
  for (const auto member : earlier->as_object())
    if (!names_file(member.key)) w.member_raw(member.key, json_value(member.value).to_text());
  w.end_object();
  return metadata;
}

}  // namespace

document_run::document_run(parts with)
    : with_(with), progress_(with.io, with.files.size(), bytes_of(with.files)), stall_(with.options.retries) {
  for (const auto& [id, known] : with_.known) ids_by_source_.emplace(known.source, id);
}

outcome<void> document_run::run(import_report& report) {
  auto done = put_files(report.stopped_at_limit);
  if (done && !with_.options.no_wait) done = await_documents();
  // Last, so that a renamed file can be found under one of its names all the time.
  if (done && with_.options.sync && !report.stopped_at_limit) done = remove_stale();
  progress_.finish();
  counts_.chunks_to_embed = progress_.chunks_sent();
  report.documents = counts_;
  report.resumed_at = resumed_;
  report.counts = {counts_.added + counts_.changed + counts_.unchanged - resumed_, with_.ledger.counts().rejected,
                   batches_, with_.node.retries()};
  for (const auto& [what, files] : warnings_) {
    constexpr std::size_t named_max = 20;
    const auto named = with_.options.list_skipped ? files.size() : std::min(files.size(), named_max);
    auto& warning = report.warnings.emplace_back();
    for (const auto file : std::span(files).first(named))
      warning.append(warning.empty() ? "" : ", ").append(with_.files[file].path);
    if (named < files.size()) warning += " and " + std::to_string(files.size() - named) + " more";
    warning.append(": ").append(what);
    with_.io.err << "warning: " << printable(report.warnings.back()) << '\n';
  }
  return done;
}

void document_run::reject(std::uint32_t file, std::string reason) {
  if (hashes_[file]) rejected_by_hash_.emplace(content_hash(*hashes_[file]), file);
  with_.ledger.reject({1, std::move(reason), file});
}

void document_run::warn(std::uint32_t file, const std::string& what) { warnings_[what].push_back(file); }

outcome<void> document_run::put_files(bool& stopped_at_limit) {
  // Small and soon, so that the model works while the other files are read.
  constexpr std::size_t batch_bytes_max = 256U << 10;
  constexpr std::chrono::seconds batch_time_max(1);
  const auto& options = with_.options;
  const auto order = survey_files();
  if (!order) return order.error();
  auto batch_began = std::chrono::steady_clock::now();
  for (const auto file : *order) {
    stopped_at_limit = options.limit != 0 && taken_ == options.limit;
    if (stopped_at_limit) break;
    take_file(file);
    if (const auto stopped = with_.ledger.failure()) return *stopped;
    progress_.count_file(with_.files[file].bytes);
    const bool is_due = std::chrono::steady_clock::now() - batch_began >= batch_time_max;
    if (batch_.size() < options.batch_records && batch_bytes_ < batch_bytes_max && !is_due) continue;
    if (auto sent = send_batch(); !sent) return sent;
    batch_began = std::chrono::steady_clock::now();
  }
  return send_batch();
}

std::optional<std::string> document_run::claim_id(std::uint32_t file, const std::string& source,
                                                  const std::string& hash) {
  const auto& options = with_.options;
  auto id = document_id(options.reader.id_prefix, with_.files[file].name);
  // A file keeps its id, however its path is typed.
  const auto [first, last] = ids_by_source_.equal_range(source);
  if (first != last && std::none_of(first, last, [&id](const auto& one) { return one.second == id; }))
    id = first->second;
  if (const auto [claimed, is_free] = sources_by_id_.try_emplace(id, source); !is_free) {
    if (claimed->second != source) reject(file, "it has the id of " + claimed->second + "; import it with --id-prefix");
    return std::nullopt;
  }
  const auto known = with_.known.find(id);
  // One that has lost its first chunk has no hash, and does not say where it came from.
  if (known == with_.known.end() || known->second.source == source || known->second.hash.empty() ||
      content_hash(known->second.hash) == content_hash(hash) || options.overwrite)
    return id;
  const auto& other = known->second.source;
  if (options.sync || with_.origins.exists(other)) {
    reject(file, "its id " + in_quotes(id) + " belongs to " + (other.empty() ? "a document of no file" : other) +
                     "; keep both with --id-prefix, or replace that with --overwrite");
    return std::nullopt;
  }
  warn(file, "it replaces a document that came from elsewhere; --id-prefix keeps such documents apart");
  return id;
}

void document_run::take_file(std::uint32_t file) {
  const auto& options = with_.options;
  const auto& from = with_.files[file];
  const auto source = with_.origins.source_of(from.path);
  if (!with_.loader.can_read(from)) return reject(file, "it needs the extractor, waggle-extract");
  const auto& hash = hashes_[file];
  if (!is_utf8(source + from.name)) return reject(file, "its path is not UTF-8");
  if (!hash) return reject(file, hash.error().message);
  const auto id = claim_id(file, source, *hash);
  if (!id) return;
  const auto known = with_.known.find(*id);
  const bool is_new = known == with_.known.end();
  const bool is_same =
      !is_new && known->second.hash == *hash && known->second.source == source && known->second.status != "failed";
  // Otherwise it is put again, which renews its TTL.
  const bool may_skip = (options.sync && !with_.has_ttl) || options.resume || with_.dry_run;
  if (may_skip && is_same) {
    ++counts_.unchanged;
    ++(options.resume ? resumed_ : taken_);
    if (known->second.status == "pending") pending_.push_back({file, *id, false});
    return;
  }
  const bool has_own_id = *id == document_id(options.reader.id_prefix, from.name);
  const auto content = with_.loader.load(
      from, has_own_id ? from.name : id->substr(std::min(options.reader.id_prefix.size(), id->size())));
  if (!content) return reject(file, content.error().message);
  for (const auto& warning : content->warnings) warn(file, warning);
  if (content->text.empty()) {
    if (!is_new && known->second.source == source) emptied_.insert(*id);
    return warn(file, options.sync
                          ? "the document is empty and is left out; an earlier version of it is removed"
                          : "the document is empty and is left out; an earlier version of it stays in the collection");
  }
  ++taken_;
  if (with_.dry_run) return count_accepted({file, *id, is_new}, true);
  auto item = item_of(file, *id, source, *content);
  if (!item) return reject(file, item.error().message);
  batch_.push_back(std::move(*item));
  batch_bytes_ += batch_.back().size();
  in_batch_.push_back({file, *id, is_new, is_same && with_.has_ttl});
}

outcome<std::string> document_run::item_of(std::uint32_t file, const std::string& id, const std::string& source,
                                           const document_content& content) {
  const auto& hash = *hashes_[file];
  std::string item;
  json_writer w(item);
  w.begin_object().member("id", id).member("text", content.text).member("source", source).member("hash", hash);
  w.member("syntax", content.is_markdown ? "markdown" : "plain");
  if (!content.page_labels.empty()) w.member("page_labels", content.page_labels);
  const auto known = with_.known.find(id);
  const auto inherited = inherited_.find(file);
  if (const bool is_renamed = inherited != inherited_.end(); is_renamed || known == with_.known.end()) {
    w.member_raw("metadata", with_inherited(content.metadata, is_renamed ? inherited->second : "")).end_object();
    return item;
  }
  const auto& known_hash = known->second.hash;
  const bool is_same = known_hash == hash;
  const auto earlier =
      content.is_markdown && !is_same ? with_.node.stored_text(id) : outcome<std::string>(content.text);
  if (!earlier) return earlier.error();
  // The same text under another hash was read with other options.
  const bool was_read_alike =
      is_same || (*earlier != content.text && known_hash.ends_with(hash.substr(content_hash(hash).size())));
  const auto stored =
      was_read_alike || !content.is_markdown ? outcome<std::string>(std::string()) : with_.node.stored_metadata(id);
  if (!stored) return stored.error();
  w.member_raw("metadata_patch", with_.loader.metadata_patch(with_.files[file], content, *earlier, *stored));
  // It may have expired, or been deleted, since it was listed.
  w.member_raw("initial_metadata", content.metadata).end_object();
  return item;
}

outcome<std::vector<std::uint32_t>> document_run::survey_files() {
  std::vector<hashed_file> hashed;
  for (const auto& file : with_.files) {
    if (const auto stopped = with_.ledger.failure()) return *stopped;
    const auto& hash = hashes_.emplace_back(with_.loader.hash_of(file));
    hashed.push_back({with_.origins.source_of(file.path), hash ? content_hash(*hash) : ""});
  }
  auto found = find_renames(hashed, with_.known, with_.origins);
  for (const auto& [file, ids] : found.earlier_ids) {
    // The metadata of another document would be worse than none.
    if (ids.size() > 1) warn(file, "several files that are gone had its content, so it takes the metadata of none");
    const bool reads = ids.size() == 1 && !with_.dry_run;
    auto metadata = reads ? with_.node.stored_metadata(ids.front()) : outcome<std::string>(std::string());
    if (!metadata) return metadata.error();
    inherited_.emplace(file, std::move(*metadata));
  }
  return std::move(found.order);
}

void document_run::count_accepted(const open_document& document, bool changed) {
  ++(document.is_new ? counts_.added : changed && !document.is_renewed ? counts_.changed : counts_.unchanged);
}

outcome<void> document_run::send_batch() {
  if (batch_.empty()) return {};
  // Below the limit, the node takes a batch of any size.
  auto backlog = pending_.empty() && with_.known.empty() ? backlog_state{0, 0, 1, {}} : poll_backlog(0, 0);
  while (backlog && backlog->chunks >= backlog->chunks_max)
    backlog = poll_backlog(backlog_poll_ms, backlog->chunks_max - 1);
  if (!backlog) return backlog.error();
  const auto answers = with_.node.put(batch_);
  if (!answers) return answers.error();
  ++batches_;
  std::uint64_t chunks = 0;
  for (std::size_t i = 0; i < answers->size(); ++i) {
    const auto& answer = (*answers)[i];
    if (!answer.error.empty()) {
      reject(in_batch_[i].file, answer.error);
      continue;
    }
    const auto known = with_.known.find(in_batch_[i].id);
    count_accepted(in_batch_[i], answer.changed || (known != with_.known.end() && known->second.status == "failed"));
    chunks += answer.chunks_to_embed;
    if (answer.chunks_to_embed > 0) pending_.push_back(std::move(in_batch_[i]));
  }
  progress_.count_sent(chunks);
  batch_.clear();
  in_batch_.clear();
  batch_bytes_ = 0;
  return {};
}

outcome<backlog_state> document_run::poll_backlog(int wait_ms, std::uint64_t until_chunks) {
  auto backlog = with_.node.backlog(wait_ms, until_chunks);
  if (const auto stopped = with_.ledger.failure()) return *stopped;
  if (!backlog) return backlog;
  progress_.set_backlog(backlog->chunks);
  if (stall_.begins(backlog->stalled)) {
    progress_.interrupt();
    with_.io.err << "waiting for the model: " << printable(backlog->stalled) << '\n';
  }
  if (wait_ms > 0 && stall_.has_lasted())
    return command_failure(exit_code::failed, stall_.reason(),
                           "once the model works, the node embeds what it has by itself; the same command then loads "
                           "the rest, and with --sync removes what is gone");
  return backlog;
}

outcome<void> document_run::await_documents() {
  const auto is_among = [](const known_documents& some) {
    return [&some](const open_document& one) { return some.contains(one.id); };
  };
  backlog_state backlog;
  // Other clients may keep the backlog from ever being empty. While it shrinks, it is enough to watch it.
  for (auto waiting = pending_; !waiting.empty();) {
    const auto polled = poll_backlog(backlog_poll_ms, 0);
    if (!polled) return polled.error();
    const bool has_grown = polled->chunks >= backlog.chunks;
    backlog = *polled;
    if (backlog.chunks == 0) break;
    const auto last = has_grown ? with_.node.is_pending(waiting.back().id) : outcome<bool>(true);
    if (!last) return last.error();
    if (*last) continue;
    const auto still = with_.node.list("pending");
    if (!still) return still.error();
    std::erase_if(waiting, std::not_fn(is_among(*still)));
  }
  progress_.set_backlog(0);
  if (backlog.failed == 0 && backlog.chunks == 0) return {};
  const auto failed = with_.node.list("failed");
  if (!failed) return failed.error();
  for (const auto& one : pending_) {
    if (!is_among(*failed)(one)) continue;
    reject(one.file, failed->at(one.id).error);
    --(one.is_new ? counts_.added : counts_.changed > 0 ? counts_.changed : counts_.unchanged);
  }
  return {};
}

outcome<void> document_run::remove_stale() {
  std::set<std::string_view> imported;
  for (const auto& [id, source] : sources_by_id_) imported.insert(source);
  for (const auto& [id, known] : with_.known) {
    const bool is_claimed = sources_by_id_.contains(id);
    const bool is_duplicate = imported.contains(known.source);
    if (is_claimed ? !emptied_.contains(id) : !is_duplicate && !with_.origins.is_gone(known.source)) continue;
    if (const auto renamed = rejected_by_hash_.find(content_hash(known.hash));
        !is_claimed && renamed != rejected_by_hash_.end()) {
      warn(renamed->second, "it is rejected, so the document of its earlier name stays");
      continue;
    }
    if (const auto stopped = with_.ledger.failure()) return *stopped;
    if (!with_.dry_run)
      if (auto removed = with_.node.remove(id); !removed) return removed;
    ++counts_.removed;
  }
  return {};
}

}  // namespace waggle::ctl
