#include "net/admin/file_download.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>

#include "base/clock.hpp"
#include "net/rest/open_stream.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::rest {
namespace {
constexpr std::int64_t ask_again_us = 1'000'000;
constexpr std::uint64_t piece_bytes = 1U << 20;  ///< of a download that is in memory

std::string safe_file_name(std::string name) {
  const auto is_unsafe = [](char c) { return !std::isalnum(static_cast<unsigned char>(c)) && c != '-' && c != '.'; };
  std::ranges::replace_if(name, is_unsafe, '_');
  return name;
}

struct byte_range {
  std::uint64_t from = 0, to = 0;  ///< behind the last
  bool partial = false;
};
/// One range of bytes; anything else asks for the whole. None: there is nothing there.
std::optional<byte_range> range_of(const http_request& http, std::uint64_t size, std::string_view tag) {
  const byte_range whole{0, size, false};
  auto text = http.header("Range").value_or("");
  if (!text.starts_with("bytes=") || text.find(',') != text.npos || http.header("If-Range").value_or(tag) != tag)
    return whole;
  text.remove_prefix(6);
  const auto dash = text.find('-');
  const auto number = [](std::string_view digits) -> std::optional<std::uint64_t> {
    std::uint64_t n = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), n);
    if (error == std::errc::result_out_of_range) n = std::numeric_limits<std::uint64_t>::max();
    return error != std::errc::invalid_argument && end == digits.data() + digits.size() ? std::optional(n)
                                                                                        : std::nullopt;
  };
  if (dash == text.npos) return whole;
  const auto first = number(text.substr(0, dash)), last = number(text.substr(dash + 1));
  if (dash == 0 && last)
    return *last == 0 || size == 0 ? std::nullopt : std::optional(byte_range{size - std::min(size, *last), size, true});
  if (!first || (!last && dash + 1 < text.size()) || (last && *last < *first)) return whole;
  if (*first >= size) return std::nullopt;
  return byte_range{*first, last && *last < size ? *last + 1 : size, true};
}

/// Sends all but the last piece, which the caller returns.
boost::asio::awaitable<result<void>> send_pieces(handler_context& c, const file_download& file, byte_range& rest,
                                                 http_response head) {
  const auto stream = open_stream::begin(c, std::move(head), rest.to - rest.from, {});
  if (!stream) co_return stream.error();
  for (auto asked_us = system_clock().steady_us(); rest.to - rest.from > piece_bytes;) {
    // A slow client may take days: it stops with its key.
    if (system_clock().steady_us() - asked_us > ask_again_us) {
      const auto who = co_await c.routes.who_now(c);
      if (!who && info(who.error().code).http_status < 500) co_return who.error();
      asked_us = system_clock().steady_us();
    }
    const auto piece = co_await file.read(rest.from, piece_bytes);
    if (!piece) co_return piece.error();
    (*stream)->send(*piece);
    rest.from += piece->size();
    const bool taken = co_await (*stream)->taken();
    if (!taken && !c.http().head) co_return failure(ec::request_timeout, "The client closed the connection");
    if (!taken) rest.from = rest.to - 1;  // it only wants to know
  }
  co_return result<void>();
}

}  // namespace

answer send_file(handler_context& c, file_download file) {
  const auto tag = "\"" + file.version + "\"";
  const auto size = std::to_string(file.bytes);
  auto range = range_of(c.http(), file.bytes, tag);
  http_response out;
  out.headers = {{"Accept-Ranges", "bytes"}, {"ETag", tag}};
  if (!range) {
    out.status = 416;
    out.content_type = {};
    out.headers.push_back({"Content-Range", "bytes */" + size});
    co_return out;
  }
  out.status = range->partial ? 206 : 200;
  // Plain JSON, too, must arrive as it is: parts of a packed answer would be parts of something else.
  out.content_type = file.is_gzip ? "application/gzip" : "application/octet-stream";
  out.headers.push_back({"Content-Disposition", "attachment; filename=\"" + safe_file_name(file.name) + "\""});
  if (!file.sha256.empty()) out.headers.push_back({"X-Checksum-SHA256", file.sha256});
  if (range->partial)
    out.headers.push_back(
        {"Content-Range", "bytes " + std::to_string(range->from) + "-" + std::to_string(range->to - 1) + "/" + size});
  if (range->from == 0 && range->to == file.bytes) file.before_whole();
  if (range->to - range->from > piece_bytes) {
    // Whatever is wrong with the file is said before the first byte.
    if (const auto first = co_await file.read(range->from, 1); !first) co_return first.error();
    if (const auto sent = co_await send_pieces(c, file, *range, out); !sent) co_return sent.error();
    out = {};
  }
  auto last = co_await file.read(range->from, range->to - range->from);
  if (!last) co_return last.error();
  out.body = std::move(*last);
  co_return out;
}

}  // namespace waggle::rest
