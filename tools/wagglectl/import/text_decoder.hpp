#pragma once
// Turns text in another encoding into UTF-8 while it is read, with iconv. One thread at a time.
#include <iconv.h>

#include <string>
#include <string_view>

#include "tools/wagglectl/import/buffered_input.hpp"

namespace waggle::ctl {

/// The first bytes beyond ASCII decide, wherever they are: UTF-8 if they are valid, else what uchardet says. Only
/// Unicode and Windows-1252 are taken from it.
/// A byte that the encoding does not have becomes one that UTF-8 does not have, so that only its record is rejected.
class text_decoder final : public byte_source {
 public:
  /// `in` must outlive this.
  explicit text_decoder(buffered_input& in) : in_(in) {}
  ~text_decoder() override;
  text_decoder(const text_decoder&) = delete;
  text_decoder& operator=(const text_decoder&) = delete;

  /// `encoding` is one of iconv's names, or "" to detect it.
  result<void> open(const std::string& encoding);
  result<std::size_t> read(char* into, std::size_t capacity) override;
  bool skip(std::uint64_t bytes) override;
  /// "" while all has been ASCII.
  const std::string& encoding() const { return encoding_; }

 private:
  result<void> use(const std::string& encoding);
  result<void> decide();
  result<void> convert_more();
  result<std::size_t> read_decoded(char* into, std::size_t capacity);

  buffered_input& in_;
  std::string encoding_;
  iconv_t converter_ = nullptr;  ///< null for UTF-8
  std::size_t unit_bytes_ = 1;
  bool cr_ends_lines_ = false;  ///< as on the classic Mac OS
  std::string decoded_;
  std::size_t decoded_taken_ = 0;
};

}  // namespace waggle::ctl
