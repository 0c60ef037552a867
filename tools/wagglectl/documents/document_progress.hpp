#pragma once
// The progress line of an import of documents: a bar on a terminal, else a line now and then. One thread at a time.
#include <chrono>
#include <cstdint>

#include "tools/wagglectl/console.hpp"

namespace waggle::ctl {

class document_progress {
 public:
  document_progress(console& io, std::uint64_t files, std::uint64_t bytes) : io_(io), files_(files), bytes_(bytes) {}

  void count_file(std::uint64_t bytes);
  /// The node has taken all files that were counted, and has to embed so many more chunks.
  void count_sent(std::uint64_t chunks);
  /// Of the collection, which may have others' chunks too.
  void set_backlog(std::uint64_t chunks);
  /// Ends the line, so that a message can follow.
  void interrupt();
  void finish();

  std::uint64_t chunks_sent() const { return chunks_sent_; }

 private:
  using steady = std::chrono::steady_clock;
  void show(bool now);
  double share() const;

  console& io_;
  const std::uint64_t files_, bytes_;
  std::uint64_t files_read_ = 0, bytes_read_ = 0, bytes_sent_ = 0, chunks_sent_ = 0, chunks_done_ = 0;
  const steady::time_point began_ = steady::now();
  steady::time_point shown_ = began_;
  bool line_open_ = false;
};

}  // namespace waggle::ctl
