#include "tools/wagglectl/documents/document_progress.hpp"

#include <algorithm>
#include <ostream>

#include "tools/wagglectl/import/import_ledger.hpp"

namespace waggle::ctl {

void document_progress::count_file(std::uint64_t bytes) {
  ++files_read_;
  bytes_read_ += bytes;
  show(false);
}

void document_progress::count_sent(std::uint64_t chunks) {
  bytes_sent_ = bytes_read_;
  chunks_sent_ += chunks;
}

void document_progress::set_backlog(std::uint64_t chunks) {
  chunks_done_ = std::max(chunks_done_, chunks_sent_ - std::min(chunks, chunks_sent_));
  show(false);
}

/// The files that are still to be read are taken to need the model as much as those so far.
double document_progress::share() const {
  const auto ratio = [](std::uint64_t part, std::uint64_t whole) {
    return part >= whole ? 1.0 : static_cast<double>(part) / static_cast<double>(whole);
  };
  if (chunks_sent_ == 0) return ratio(bytes_read_, bytes_);
  return ratio(bytes_sent_, bytes_) * ratio(chunks_done_, chunks_sent_);
}

void document_progress::show(bool now) {
  const auto time = steady::now();
  if (!now && time - shown_ < progress_interval(io_)) return;
  shown_ = time;
  const double seconds = std::chrono::duration<double>(time - began_).count(), done = share();
  auto line = progress_bar(io_, done) + std::to_string(files_read_) + " of " + std::to_string(files_) + " files";
  if (chunks_sent_ > 0)
    line += ", " + std::to_string(chunks_done_) + " of " + std::to_string(chunks_sent_) + " chunks embedded";
  if (done > 0 && done < 1) line += ", " + format_seconds(seconds * (1 - done) / done) + " left";
  line_open_ = io_.err_is_terminal;
  io_.err << (line_open_ ? "\r" + line + "\x1b[K" : line + "\n") << std::flush;
}

void document_progress::interrupt() {
  if (std::exchange(line_open_, false)) io_.err << '\n';
}

void document_progress::finish() {
  if (io_.err_is_terminal) show(true);
  interrupt();
}

}  // namespace waggle::ctl
