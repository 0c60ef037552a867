#include "tools/wagglectl/import/source_chain.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {
namespace {

/// Only an export's reader passes such a record on. Sent, it would delete the point that has its id.
bool has_expired(const import_record& record, std::int64_t now_ms) {
  if (record.more.find(R"("expires_at":)") == std::string::npos) return false;
  json_parser parser;
  const auto members = parser.parse("{" + record.more.substr(1) + "}");
  std::int64_t ms = 0;
  return members && (*members)["expires_at"].get_int64(ms) && ms > 0 && ms <= now_ms;
}

}  // namespace

source_chain::source_chain(const source_list& sources, std::string encoding, reader_options options)
    : sources_(sources), encoding_(std::move(encoding)), options_(std::move(options)) {}

outcome<void> source_chain::open_file() {
  const source_file& file = sources_.files[file_];
  if (sources_.several) options_.generated_id_prefix = file.name + ":";
  auto opened = opened_source::open(file, encoding_, options_, sources_.vectors_path);
  if (!opened) return opened.error();
  current_ = std::move(*opened);
  sampled_encoding_ = current_->encoding();
  if (has_layout_) {
    compare_layout();
  } else {
    layout_ = current_->layout();
    if (encoding_.empty() && sampled_encoding_ == "Windows-1252")
      layout_.notes.emplace_back("the text is not UTF-8, so Windows-1252 is a guess; --encoding names another");
    format_ = current_->format();
    has_layout_ = true;
  }
  return {};
}

void source_chain::compare_layout() {
  const source_layout here = current_->layout();
  const auto tell = [this](const std::string& what) { add_warning(what, {1, file_, 0}); };
  const auto compare = [&tell](const char* role, const std::string& now, const std::string& first) {
    if (now.substr(0, now.find(" (")) != first.substr(0, first.find(" (")))
      tell(std::string("the ") + role + " is " + (now.empty() ? "missing" : now) + ", unlike in the first file");
  };
  compare("id", here.id, layout_.id);
  compare("vector", here.vector, layout_.vector);
  compare("text", here.text, layout_.text);
  const std::map<std::string, std::string> types(layout_.payload.begin(), layout_.payload.end());
  for (const auto& [name, type] : here.payload)
    if (const auto first = types.find(name); first != types.end() && first->second != type)
      tell(in_quotes(name) + " is " + type + ", but " + first->second + " in the first file");
  for (const auto& note : here.notes)
    if (std::find(layout_.notes.begin(), layout_.notes.end(), note) == layout_.notes.end()) tell(note);
  // The user has seen only the encoding of the first file.
  sampled_encoding_.clear();
}

void source_chain::close_file() {
  if (!current_) return;
  const record_reader& reader = current_->reader();
  for (const auto& [what, times] : reader.warnings()) add_warning(what, {times.count, file_, times.first_position});
  for (const auto& note : current_->later_notes()) add_warning(note, {1, file_, 0});
  if (encoding_.empty() && sampled_encoding_.empty() && current_->encoding() == "Windows-1252")
    add_warning("the text is not UTF-8 and was read as Windows-1252; --encoding names another", {1, file_, 0});
  options_.dimension = reader.dimension();
  options_.follows_vectors = options_.follows_vectors || !reader.layout().vector.empty();
  current_.reset();
}

outcome<void> source_chain::open(const source_cursor& start) {
  if (start.file >= sources_.files.size()) return command_failure(exit_code::conflict, "The file to resume at is gone");
  for (; file_ < start.file; ++file_) bytes_before_ += sources_.files[file_].bytes;
  if (auto opened = open_file(); !opened) {
    // read() tries again, and rejects only this document.
    if (sources_.several && sources_.files[file_].format == "documents" && !options_.describes_table()) return {};
    command_failure why = opened.error();
    if (sources_.several) why.message = sources_.files[file_].path + ": " + why.message;
    return why;
  }
  if (start.consumed == 0) return {};
  if (auto there = current_->reader().resume_at(start.offset, start.consumed); !there)
    return command_failure(exit_code::conflict, there.error().message);
  return {};
}

void source_chain::check_repeat(source_event& event) {
  const import_record& record = event.record;
  if (record.generated_id && layout_.id.empty()) return;
  if (id_hashes_.insert(std::hash<std::string>()(record.id)).second) return;
  if (allows_repeats_) {
    add_warning("an earlier record has the same id, so only one of them is kept", {1, record.file, record.position});
    return;
  }
  event.what = read_event::reject;
  event.reason = "an earlier record has its id " + in_quotes(record.id) +
                 "; choose unique ids with --id-field, or let records replace each other with --overwrite";
}

void source_chain::read(source_event& out) {
  for (; file_ < sources_.files.size(); bytes_before_ += sources_.files[file_++].bytes) {
    out.record.file = file_;
    if (const auto opened = current_ ? outcome<void>() : open_file(); !opened) {
      const bool document = sources_.files[file_].format == "documents";
      out.what = document ? read_event::reject : read_event::failed;
      out.reason = opened.error().message;
      out.record.position = document ? 1 : 0;
      out.behind = {file_, 0, 1, bytes_before_};
      bytes_before_ += sources_.files[file_++].bytes;
      return;
    }
    record_reader& reader = current_->reader();
    out.what = reader.next(out.record);
    while (out.what == read_event::record && has_expired(out.record, options_.now_ms))
      out.what = reader.next(out.record);
    if (out.what == read_event::end) {
      close_file();
      continue;
    }
    out.record.position = reader.position();
    out.behind = {file_, reader.offset(), reader.consumed(), bytes_before_ + current_->done_bytes()};
    if (out.what == read_event::record)
      check_repeat(out);
    else
      out.reason = reader.reason();
    return;
  }
  out.what = read_event::end;
}

const std::deque<source_event>& source_chain::look_ahead(std::size_t records) {
  constexpr std::size_t events_max = 10'000;
  std::size_t bytes = 0;
  while (records > 0 && ahead_.size() < events_max && bytes < record_bytes_max) {
    source_event& event = ahead_.emplace_back();
    read(event);
    if (event.what == read_event::end || event.what == read_event::failed) break;
    if (event.what == read_event::reject) {
      event.record = {.position = event.record.position, .file = event.record.file};
      continue;
    }
    --records;
    bytes += event.record.text.size() + event.record.more.size();
  }
  return ahead_;
}

void source_chain::next(source_event& out) {
  if (ahead_.empty()) {
    read(out);
  } else {
    out = std::move(ahead_.front());
    ahead_.pop_front();
  }
  if (out.what == read_event::record) fit_text(out.record);
}

void source_chain::fit_text(import_record& record) {
  constexpr std::size_t usual_chunk_bytes = 2048;
  const tally once{1, record.file, record.position};
  if (record.joins_fields && has_model_ && record.text.size() > usual_chunk_bytes)
    add_warning(
        "its text fields get one vector, which blurs a long text; a single --text-field is split into "
        "chunks",
        once);
  if (record.copied_from.empty() || !record.has_vectors()) return;
  if (has_field(searched_, record.copied_from)) {
    record.text.clear();
    record.has_text = false;
  } else if (!record.has_text) {
    add_warning(
        "the payload has no room for a copy of the text, so keyword search does not find it; --text-field moves the "
        "text instead",
        once);
  }
}

void source_chain::add_warning(const std::string& what, const tally& times) {
  constexpr std::size_t kinds_max = 64;
  if (const auto known = warnings_.find(what); known != warnings_.end())
    known->second.count += times.count;
  else if (warnings_.size() < kinds_max)
    warnings_.emplace(what, times);
}

std::vector<std::string> source_chain::finish() {
  close_file();
  std::vector<std::string> lines;
  for (const auto& [what, times] : warnings_) {
    std::string line = sources_.several || times.position == 0 ? sources_.files[times.file].path : "";
    if (times.position > 0 && format_ != source_format::documents)
      line += (line.empty() ? "" : " ") + std::string(layout_.counts_lines ? "line " : "record ") +
              std::to_string(times.position);
    if (times.count > 1) line += " and " + std::to_string(times.count - 1) + " more";
    lines.push_back(line.empty() ? what : line.append(": ").append(what));
  }
  return lines;
}

}  // namespace waggle::ctl
