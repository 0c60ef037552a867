#pragma once
// Packs a text of any length into gzip, piece by piece. The same text gives the same bytes: no time is written down. One thread.
#include <memory>
#include <string>
#include <string_view>

namespace waggle {

class gzip_packer {
 public:
  /// 1 (fast) to 9 (small).
  explicit gzip_packer(int level);
  ~gzip_packer();
  gzip_packer(const gzip_packer&) = delete;
  gzip_packer& operator=(const gzip_packer&) = delete;

  /// Appends what is packed by now.
  void feed(std::string_view text, std::string& out) { run(text, out, false); }
  /// Appends the rest; nothing may follow.
  void finish(std::string& out) { run({}, out, true); }

 private:
  void run(std::string_view text, std::string& out, bool last);
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace waggle
