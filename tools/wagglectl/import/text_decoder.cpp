#include "tools/wagglectl/import/text_decoder.hpp"

#include <uchardet/uchardet.h>
#include <unicode/ucnv.h>

#include <algorithm>
#include <cstdint>
#include <memory>

#include "base/names.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t evidence_bytes = 65536;
constexpr std::size_t context_bytes = 64;  ///< The detector needs the start of the first accented word.

bool beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }
bool needs_encoding(char c) { return beyond_ascii(c) || c == '\x1b'; }

/// "" if uchardet has no idea.
std::string guess_encoding(std::string_view text) {
  const std::unique_ptr<uchardet, decltype(&uchardet_delete)> detector(uchardet_new(), uchardet_delete);
  uchardet_handle_data(detector.get(), text.data(), text.size());
  uchardet_data_end(detector.get());
  return uchardet_get_charset(detector.get());
}
}  // namespace

text_decoder::~text_decoder() {
  if (converter_ != nullptr) iconv_close(converter_);
}

result<void> text_decoder::use(const std::string& encoding) {
  encoding_ = encoding;
  const std::string lower = lower_ascii(encoding);
  if (lower == "utf-8" || lower == "utf8" || lower == "utf-8-sig") return {};
  if (lower.find("16") != std::string::npos && lower.starts_with("utf")) unit_bytes_ = 2;
  if (lower.find("32") != std::string::npos && lower.starts_with("utf")) unit_bytes_ = 4;
  iconv_t opened = iconv_open("UTF-8", lower == "latin-1" ? "latin1" : encoding.c_str());
  if (reinterpret_cast<std::intptr_t>(opened) == -1)
    return failure(ec::validation_error, "Unknown encoding " + in_quotes(encoding) + "; `iconv --list` has the names");
  converter_ = opened;
  return {};
}

result<void> text_decoder::open(const std::string& encoding) {
  const auto head = in_.peek(evidence_bytes);
  if (!head) return head.error();
  std::string narrow(*head);
  std::erase(narrow, '\0');
  const auto line_end = narrow.find_first_of("\r\n");
  const auto behind = narrow.find_first_not_of('\r', line_end);
  cr_ends_lines_ = behind != std::string::npos && narrow[line_end] == '\r' && narrow[behind] != '\n';
  UErrorCode status = U_ZERO_ERROR;
  const char* marked = ucnv_detectUnicodeSignature(head->data(), static_cast<int>(head->size()), nullptr, &status);
  // A byte order mark wins over --encoding, as in browsers. That of UTF-7 is ordinary ASCII.
  if (marked != nullptr && std::string_view(marked) != "UTF-7") return use(marked);
  if (!encoding.empty()) return use(encoding);
  if (narrow.size() >= head->size() / 8 * 7) return {};
  return failure(ec::validation_error,
                 "it is not text, or lacks a byte order mark; name its --format, or an --encoding such as utf-16le");
}

result<void> text_decoder::decide() {
  const auto ahead = in_.peek(evidence_bytes);
  if (!ahead) return ahead.error();
  // Only the first characters are validated, so that a damaged byte later costs its record and not the file.
  const auto first = std::ranges::find_if(*ahead, beyond_ascii);
  const std::string_view run(first, std::find_if_not(first, ahead->end(), beyond_ascii));
  const auto guess = !run.empty() && is_utf8(run) ? "UTF-8" : guess_encoding(*ahead);
  if (guess == "ASCII" || guess == "UTF-8") return use("UTF-8");
  if (guess == "WINDOWS-1252" || guess == "ISO-8859-1") return use("Windows-1252");
  // uchardet's other answers are too often wrong to be obeyed or shown.
  return failure(ec::validation_error,
                 "The text is not UTF-8, and its encoding is unclear. Excel on Western Windows saves cp1252: add "
                 "--encoding cp1252, or another such as cp1250 (Central European), cp1251, shift_jis or gb18030");
}

result<void> text_decoder::convert_more() {
  constexpr std::size_t bytes_at_once = 16384;
  const auto ahead = in_.peek(bytes_at_once);
  if (!ahead) return ahead.error();
  std::string raw(*ahead);
  decoded_.resize(raw.size() * 4 + 16);
  decoded_taken_ = 0;
  char* from = raw.data();
  char* to = decoded_.data();
  std::size_t from_left = raw.size();
  std::size_t to_left = decoded_.size();
  // Some converters hold a letter back in case an accent follows it; a null input releases it at the end.
  iconv(converter_, raw.empty() ? nullptr : &from, &from_left, &to, &to_left);
  decoded_.resize(decoded_.size() - to_left);
  std::size_t taken = raw.size() - from_left;
  if (taken == 0 && !raw.empty()) {
    decoded_ += '\xff';
    taken = std::min(unit_bytes_, raw.size());
  }
  in_.consume(taken);
  return {};
}

result<std::size_t> text_decoder::read_decoded(char* into, std::size_t capacity) {
  if (encoding_.empty()) {
    const auto window = in_.window();
    if (!window) return window.error();
    if (window->empty()) return std::size_t{0};
    const auto ascii = static_cast<std::size_t>(std::ranges::find_if(*window, needs_encoding) - window->begin());
    if (ascii == window->size()) return in_.read(into, std::min(capacity, ascii));
    if (ascii > context_bytes) return in_.read(into, std::min(capacity, ascii - context_bytes));
    if (auto decided = decide(); !decided) return decided.error();
  }
  if (converter_ == nullptr) return in_.read(into, capacity);
  while (decoded_taken_ == decoded_.size()) {
    const auto before = in_.offset();
    if (auto converted = convert_more(); !converted) return converted.error();
    if (decoded_.empty() && in_.offset() == before) return std::size_t{0};
  }
  const std::size_t n = decoded_.copy(into, capacity, decoded_taken_);
  decoded_taken_ += n;
  return n;
}

result<std::size_t> text_decoder::read(char* into, std::size_t capacity) {
  auto n = read_decoded(into, capacity);
  if (n && cr_ends_lines_) std::replace(into, into + *n, '\r', '\n');
  return n;
}

bool text_decoder::skip(std::uint64_t bytes) { return !encoding_.empty() && converter_ == nullptr && in_.skip(bytes); }

}  // namespace waggle::ctl
