#include "storage/compression/zlib_codec.hpp"

#include <zlib.h>

#include <array>
#include <new>

namespace waggle {
namespace {
constexpr int gzip_window = 15 + 16, zlib_window = 15, raw_window = -15;

failure damaged() { return failure(ec::bad_request, "The request body is not valid in its Content-Encoding"); }

Bytef* bytes_of(const char* p) { return const_cast<Bytef*>(reinterpret_cast<const Bytef*>(p)); }
}  // namespace

struct body_inflater::state {
  z_stream stream{};
  body_coding coding = body_coding::identity;
  int window = 0;        ///< what the stream was last set up for; 0 = never
  bool started = false;  ///< the current body's first byte was seen
  bool ended = false;    ///< the end marker was seen
};

body_inflater::body_inflater() : state_(std::make_unique<state>()) {}
body_inflater::~body_inflater() {
  if (state_->window != 0) inflateEnd(&state_->stream);
}

void body_inflater::start(body_coding coding) {
  state_->coding = coding;
  state_->started = state_->ended = false;
}

result<void> body_inflater::begin_stream(char first) {
  // RFC 1950: the low four bits of a zlib header are 8 and the window is at most 32 KiB. Raw deflate can't start so
  // with any encoder in use (block type 00 with a set reserved bit).
  const bool wrapped = (first & 0x0f) == 8 && (static_cast<unsigned char>(first) >> 4) <= 7;
  const int window = state_->coding == body_coding::gzip ? gzip_window : wrapped ? zlib_window : raw_window;
  const int code = state_->window == 0 ? inflateInit2(&state_->stream, window) : inflateReset2(&state_->stream, window);
  if (code == Z_MEM_ERROR) throw std::bad_alloc();
  if (code != Z_OK) return failure::internal("zlib: inflateInit failed");
  state_->window = window;
  state_->started = true;
  return {};
}

result<void> body_inflater::feed(std::string_view bytes, std::string& out, std::size_t bytes_max) {
  if (bytes.empty()) return {};
  if (!state_->started)
    if (auto begun = begin_stream(bytes[0]); !begun) return begun;
  auto& z = state_->stream;
  std::array<char, 32 * 1024> block;
  z.next_in = bytes_of(bytes.data());
  z.avail_in = static_cast<uInt>(bytes.size());
  for (;;) {
    if (state_->ended) {
      if (z.avail_in == 0) return {};
      // RFC 1952 §2.2: a gzip body may consist of several members.
      if (state_->coding != body_coding::gzip || inflateReset(&z) != Z_OK) return damaged();
      state_->ended = false;
    }
    z.next_out = reinterpret_cast<Bytef*>(block.data());
    z.avail_out = block.size();
    const int code = inflate(&z, Z_NO_FLUSH);
    const std::size_t made = block.size() - z.avail_out;
    if (out.size() + made > bytes_max) return failure(ec::payload_too_large);
    out.append(block.data(), made);
    if (code == Z_STREAM_END)
      state_->ended = true;
    else if (code == Z_MEM_ERROR)
      throw std::bad_alloc();
    else if (code == Z_BUF_ERROR && z.avail_in == 0)
      return {};
    else if (code != Z_OK)
      return damaged();
    else if (z.avail_in == 0 && z.avail_out != 0)
      return {};
  }
}

result<void> body_inflater::finish() {
  if (state_->started && state_->ended) return {};
  return damaged();
}

struct body_deflater::state {
  z_stream stream{};
  int window = 0;
};

body_deflater::body_deflater() : state_(std::make_unique<state>()) {}
body_deflater::~body_deflater() {
  if (state_->window != 0) deflateEnd(&state_->stream);
}

bool body_deflater::pack(std::string_view body, body_coding coding, std::string& out) {
  auto& z = state_->stream;
  const int window = coding == body_coding::gzip ? gzip_window : zlib_window;
  if (state_->window != window) {
    if (state_->window != 0) deflateEnd(&z);
    state_->window = 0;
    if (deflateInit2(&z, Z_BEST_SPEED, Z_DEFLATED, window, 8, Z_DEFAULT_STRATEGY) != Z_OK) return false;
    state_->window = window;
  } else if (deflateReset(&z) != Z_OK) {
    return false;
  }
  out.resize(body.size());  // anything that does not fit is not worth sending
  z.next_in = bytes_of(body.data());
  z.avail_in = static_cast<uInt>(body.size());
  z.next_out = reinterpret_cast<Bytef*>(out.data());
  z.avail_out = static_cast<uInt>(out.size());
  if (deflate(&z, Z_FINISH) != Z_STREAM_END) return false;
  out.erase(out.size() - z.avail_out);
  return true;
}

}  // namespace waggle
