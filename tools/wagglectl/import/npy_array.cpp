#include "tools/wagglectl/import/npy_array.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>
#include <limits>
#include <optional>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/temporary_file.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

/// IEEE 754 binary16. Every value is exact as a float.
struct half_float {
  std::uint16_t bits;
  explicit operator float() const {
    const int exponent = (bits >> 10) & 31;
    const auto fraction = static_cast<float>(bits & 1023);
    float magnitude = exponent == 0 ? std::ldexp(fraction, -24) : std::ldexp(1024 + fraction, exponent - 25);
    if (exponent == 31)
      magnitude = fraction == 0 ? std::numeric_limits<float>::infinity() : std::numeric_limits<float>::quiet_NaN();
    return bits >> 15 ? -magnitude : magnitude;
  }
};

template <class T>
void convert(const char* bytes, std::size_t n, float* out) {
  for (std::size_t i = 0; i < n; ++i) {
    T v;
    std::memcpy(&v, bytes + i * sizeof v, sizeof v);
    out[i] = static_cast<float>(v);  // a double beyond float32 becomes infinite and is rejected with its row
  }
}

struct dtype_row {
  std::string_view code;
  std::string_view name;
  void (*convert)(const char*, std::size_t, float*);
};
constexpr dtype_row dtypes[] = {
    {"f2", "float16", convert<half_float>},   {"f4", "float32", convert<float>},
    {"f8", "float64", convert<double>},       {"b1", "bool", convert<std::uint8_t>},
    {"u1", "uint8", convert<std::uint8_t>},   {"i1", "int8", convert<std::int8_t>},
    {"u2", "uint16", convert<std::uint16_t>}, {"i2", "int16", convert<std::int16_t>},
    {"u4", "uint32", convert<std::uint32_t>}, {"i4", "int32", convert<std::int32_t>},
    {"u8", "uint64", convert<std::uint64_t>}, {"i8", "int64", convert<std::int64_t>},
};

/// NumPy pads a string with zeros, and stores each character in four bytes.
std::string from_utf32(const std::vector<char>& bytes) {
  std::string out;
  for (std::size_t at = 0; at < bytes.size(); at += 4) {
    std::uint32_t c = 0;
    std::memcpy(&c, &bytes[at], 4);
    if (c > 0x10ffff) c = 0xfffd;
    const int more = int{c >= 0x80} + int{c >= 0x800} + int{c >= 0x10000};
    out += static_cast<char>(more == 0 ? c : (0xff80U >> more) | (c >> (6 * more)));
    for (int i = more - 1; i >= 0; --i) out += static_cast<char>(0x80 | ((c >> (6 * i)) & 0x3f));
  }
  return out;
}

failure damaged(std::string_view why) { return {ec::parse_error, "The .npy header is not valid: " + std::string(why)}; }

/// What stands after `'key':` in the header's Python dict, blanks skipped.
std::optional<std::string_view> after_key(std::string_view header, std::string_view key) {
  for (const char quote : {'\'', '"'}) {
    const std::string quoted = quote + std::string(key) + quote;
    auto at = header.find(quoted);
    if (at == header.npos) continue;
    auto rest = header.substr(at + quoted.size());
    at = rest.find_first_not_of(' ');
    if (at == rest.npos || rest[at] != ':') return std::nullopt;
    rest.remove_prefix(at + 1);
    at = rest.find_first_not_of(' ');
    return at == rest.npos ? std::string_view() : rest.substr(at);
  }
  return std::nullopt;
}

/// "(12, 3)" or "(12,)" to its numbers; nullopt when it is no such tuple.
std::optional<std::vector<std::uint64_t>> parse_shape(std::string_view text) {
  if (!text.starts_with('(')) return std::nullopt;
  const auto close = text.find(')');
  if (close == text.npos) return std::nullopt;
  std::string_view inside = text.substr(1, close - 1);
  std::vector<std::uint64_t> out;
  while (true) {
    const auto begin = inside.find_first_not_of(" ,L");
    if (begin == inside.npos) return out;
    inside.remove_prefix(begin);
    std::uint64_t n = 0;
    const auto [end, error] = std::from_chars(inside.begin(), inside.end(), n);
    if (error != std::errc{} || out.size() == 32) return std::nullopt;
    inside.remove_prefix(static_cast<std::size_t>(end - inside.begin()));
    out.push_back(n);
  }
}

}  // namespace

result<void> npy_array::open() {
  char magic[8];
  auto got = in_.read_exact(magic, sizeof magic);
  if (!got) return got.error();
  if (*got < sizeof magic || std::memcmp(magic, "\x93NUMPY", 6) != 0)
    return damaged("it does not begin with \\x93NUMPY");
  const int major = static_cast<unsigned char>(magic[6]);
  if (major < 1 || major > 3) return damaged("version " + std::to_string(major) + " is not known");
  std::uint32_t length = 0;
  const std::size_t length_bytes = major == 1 ? 2 : 4;
  got = in_.read_exact(reinterpret_cast<char*>(&length), length_bytes);
  if (!got) return got.error();
  if (*got < length_bytes) return damaged("the file ends inside it");
  if (length > npy_header_bytes_max) return damaged("it claims to be over 64 KiB long");
  std::string header(length, '\0');
  got = in_.read_exact(header.data(), header.size());
  if (!got) return got.error();
  if (*got < header.size()) return damaged("the file ends inside it");
  data_offset_ = in_.offset();
  return parse_header(header);
}

result<void> npy_array::parse_header(std::string_view header) {
  const auto descr = after_key(header, "descr");
  const auto order = after_key(header, "fortran_order");
  const auto shape_text = after_key(header, "shape");
  if (!descr || !order || !shape_text) return damaged("descr, fortran_order or shape is missing");
  fortran_order_ = order->starts_with("True");
  if (!fortran_order_ && !order->starts_with("False")) return damaged("fortran_order is neither True nor False");
  auto shape = parse_shape(*shape_text);
  if (!shape) return damaged("shape is not a tuple of integers");
  info_.shape = std::move(*shape);
  info_.type = "a structured type";
  if (descr->starts_with('\'') || descr->starts_with('"'))
    parse_type(descr->substr(1, descr->substr(1).find(descr->front())));
  return {};
}

void npy_array::parse_type(std::string_view descr) {
  using element = array_info::element;
  info_.type = descr == "|O" ? "pickled Python objects" : "the type " + in_quotes(descr);
  big_endian_ = descr.starts_with('>');
  if (descr.find_first_of("<>|=") == 0) descr.remove_prefix(1);
  if (descr.empty() || std::from_chars(descr.begin() + 1, descr.end(), width_).ptr != descr.end()) return;
  code_ = descr.front();
  if ((code_ == 'U' || code_ == 'S') && width_ <= record_bytes_max / 4) {
    if (code_ == 'U') width_ *= 4;
    info_.kind = element::text;
    info_.type = "strings";
  }
  for (const auto& row : dtypes) {
    if (row.code != descr) continue;
    convert_ = row.convert;
    info_.type = row.name;
    info_.kind = code_ == 'f' ? element::number : element::integer;
    if (code_ == 'b') info_.kind = element::boolean;
  }
}

failure npy_array::cut_off() const {
  return {ec::parse_error, "the file ends here, but its header promises " + std::to_string(rows()) + " rows"};
}

result<void> npy_array::fetch_contiguous(std::uint64_t row) {
  const auto there = in_.skip_to(data_offset_ + row * bytes_.size());
  if (!there) return there.error();
  const auto got = in_.read_exact(bytes_.data(), bytes_.size());
  if (!got) return got.error();
  if (*got < bytes_.size()) return cut_off();
  // A compressed source checks its checksum only when it is read to the end.
  if (row + 1 == rows())
    if (const auto rest = in_.peek(1); !rest) return rest.error();
  return {};
}

result<void> npy_array::load_block(std::uint64_t row, std::size_t columns) {
  const std::uint64_t rows = info_.shape[0];
  if (rows > std::numeric_limits<std::int64_t>::max() / 2 / (columns * width_)) return cut_off();
  if (!in_.seekable() && !copy_) {
    const auto file = temporary_file::copy_of(in_);
    if (!file) return file.error();
    auto opened = file_source::open((*file)->path());
    if (!opened) return opened.error();
    copy_ = std::move(*opened);
  }
  byte_source& source = copy_ ? *copy_ : in_;
  const auto count =
      static_cast<std::size_t>(std::min<std::uint64_t>(rows - row, array_block_bytes / (columns * width_)));
  const std::size_t length = count * width_;
  block_.resize(length * columns);
  for (std::size_t column = 0; column < columns; ++column) {
    const auto got =
        source.read_at((copy_ ? 0 : data_offset_) + (column * rows + row) * width_, &block_[column * length], length);
    if (!got) return got.error();
    if (*got < length) return cut_off();
  }
  block_first_ = row;
  block_rows_ = count;
  return {};
}

result<void> npy_array::fetch(std::uint64_t row, std::size_t count) {
  bytes_.resize(count * width_);
  if (!fortran_order_ || count == 1) {
    if (auto fetched = fetch_contiguous(row); !fetched) return fetched;
  } else {
    if (row >= block_first_ + block_rows_)
      if (auto loaded = load_block(row, count); !loaded) return loaded;
    for (std::size_t column = 0; column < count; ++column)
      std::memcpy(&bytes_[column * width_], &block_[(column * block_rows_ + row - block_first_) * width_], width_);
  }
  const std::size_t unit = code_ == 'U' ? 4 : width_;
  if (big_endian_ && code_ != 'S')
    for (std::size_t at = 0; at < bytes_.size(); at += unit)
      std::reverse(bytes_.data() + at, bytes_.data() + at + unit);
  return {};
}

result<void> npy_array::read_row(std::uint64_t row, std::vector<float>& out) {
  out.resize(static_cast<std::size_t>(info_.shape[1]));
  if (auto fetched = fetch(row, out.size()); !fetched) return fetched;
  convert_(bytes_.data(), out.size(), out.data());
  return {};
}

result<std::string> npy_array::read_item(std::uint64_t row) {
  if (auto fetched = fetch(row, 1); !fetched) return fetched.error();
  std::string out;
  if (info_.kind == array_info::element::text) {
    out = code_ == 'U' ? from_utf32(bytes_) : std::string(bytes_.begin(), bytes_.end());
    out.resize(out.find_last_not_of('\0') + 1);
    return out;
  }
  std::uint64_t bits = 0;
  std::memcpy(&bits, bytes_.data(), width_);
  if (code_ == 'b') return std::string(bits != 0 ? "true" : "false");
  if (code_ == 'u') return std::to_string(bits);
  const auto unused = 64 - 8 * width_;
  if (code_ == 'i') return std::to_string(static_cast<std::int64_t>(bits << unused) >> unused);
  if (width_ == sizeof(double)) {
    double real = 0;
    std::memcpy(&real, &bits, sizeof real);
    append_number(out, real);
  } else {
    float real = 0;
    convert_(bytes_.data(), 1, &real);
    append_number(out, real);
  }
  return out;
}

}  // namespace waggle::ctl
