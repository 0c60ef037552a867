#include "tools/wagglectl/import/text_decoder.hpp"

#include <uchardet/uchardet.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "base/names.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t evidence_bytes = 65536;
constexpr std::size_t context_bytes = 64;  ///< The detector needs the start of the first accented word.
constexpr std::string_view iso_2022_shift = "\x1b$";

bool beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }

/// By the byte order mark, or by ASCII letters that alternate with zeros. "" for any other text.
std::string wide_encoding(std::string_view head) {
  using std::string_view_literals::operator""sv;
  constexpr std::pair<std::string_view, const char*> marks[] = {{"\xff\xfe\0\0"sv, "UTF-32LE"},
                                                                {"\0\0\xfe\xff"sv, "UTF-32BE"},
                                                                {"\xff\xfe", "UTF-16LE"},
                                                                {"\xfe\xff", "UTF-16BE"}};
  for (const auto& [mark, name] : marks)
    if (head.starts_with(mark)) return name;
  head = head.substr(0, 12);
  if (head.size() < 4) return "";
  for (std::size_t i = 1; i < head.size(); ++i)
    if ((head[i] == '\0') == (head[i - 1] == '\0')) return "";
  return head[0] == '\0' ? "UTF-16BE" : "UTF-16LE";
}

/// Whether most characters beyond ASCII are well-formed. A few bad bytes are damage, not another encoding.
bool mostly_utf8(std::string_view text) {
  std::size_t good = 0;
  std::size_t bad = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto lead = static_cast<unsigned char>(text[at]);
    if (lead < 0x80) continue;
    const std::size_t length = 2 + std::size_t{lead >= 0xe0} + std::size_t{lead >= 0xf0};
    if (is_utf8(text.substr(at, length))) {
      ++good;
      at += length - 1;
    } else {
      ++bad;
    }
  }
  return good >= bad;
}

/// "" if uchardet has no idea.
std::string guess_encoding(std::string_view text) {
  const std::unique_ptr<uchardet, decltype(&uchardet_delete)> detector(uchardet_new(), uchardet_delete);
  uchardet_handle_data(detector.get(), text.data(), text.size());
  uchardet_data_end(detector.get());
  return uchardet_get_charset(detector.get());
}

/// None if the text is not in this encoding.
std::optional<std::string> decoded_as(const char* encoding, std::string text) {
  iconv_t converter = iconv_open("UTF-8", encoding);
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return std::nullopt;
  std::string out(text.size() * 4, '\0');
  char *from = text.data(), *to = out.data();
  std::size_t from_left = text.size(), to_left = out.size();
  iconv(converter, &from, &from_left, &to, &to_left);
  iconv_close(converter);
  return from_left == 0 ? std::optional(std::move(out)) : std::nullopt;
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
  const std::string known = encoding.empty() ? wide_encoding(*head) : encoding;
  if (!known.empty()) return use(known);
  if (head->starts_with("\xef\xbb\xbf") || narrow.size() < head->size() / 8 * 7) return use("UTF-8");
  return {};
}

result<void> text_decoder::decide() {
  const auto ahead = in_.peek(evidence_bytes);
  if (!ahead) return ahead.error();
  const bool utf8 = mostly_utf8(*ahead);
  if (utf8 && ahead->find(iso_2022_shift) == ahead->npos) return use("UTF-8");
  // On short texts the guess is too often wrong to be obeyed. It can only confirm the usual encoding.
  auto guess = guess_encoding(*ahead);
  // These are its answers to a lone ë, € or ñ, and no spreadsheet writes them.
  if (guess == "MAC-CENTRALEUROPE" || guess == "ISO-8859-10") guess = "Windows-1252";
  const auto western = decoded_as("Windows-1252", std::string(*ahead));
  if (!utf8 && western && western == decoded_as(guess.c_str(), std::string(*ahead))) return use("Windows-1252");
  return failure(ec::validation_error,
                 "The text is not UTF-8" + (guess.empty() ? "" : " and may be " + guess) +
                     "; name its encoding with --encoding, such as cp1252 (Western European), cp1250 (Central "
                     "European), cp1251, shift_jis or gb18030");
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
    const auto high = static_cast<std::size_t>(std::ranges::find_if(*window, beyond_ascii) - window->begin());
    const auto ascii = std::min(high, window->find(iso_2022_shift));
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
