#include "tools/wagglectl/import/decompression.hpp"

#define ZLIB_CONST
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <string>

namespace waggle::ctl {
namespace {

class unpacking_source : public byte_source {
 public:
  unpacking_source(buffered_input& in, std::string_view name) : in_(in), name_(name) {}
  unpacking_source(const unpacking_source&) = delete;
  unpacking_source& operator=(const unpacking_source&) = delete;

  result<std::size_t> read(char* into, std::size_t capacity) final {
    for (;;) {
      const auto packed = in_.window();
      if (!packed) return packed.error();
      if (packed->empty() && at_stream_end_) return std::size_t{0};
      const step done = unpack(*packed, into, std::min(capacity, buffered_input::buffer_bytes));
      if (done.error != nullptr) return failure(ec::parse_error, "The " + name_ + " data is damaged: " + done.error);
      in_.consume(done.taken);
      at_stream_end_ = done.stream_end;
      if (done.made > 0) return done.made;
      if (packed->empty() && !at_stream_end_) return failure(ec::parse_error, "The " + name_ + " data is cut off");
    }
  }

 protected:
  struct step {
    std::size_t taken = 0;
    std::size_t made = 0;
    bool stream_end = false;
    const char* error = nullptr;
  };
  virtual step unpack(std::string_view packed, char* into, std::size_t capacity) = 0;
  bool at_stream_end_ = false;

 private:
  buffered_input& in_;
  std::string name_;
};

class gzip_source final : public unpacking_source {
 public:
  explicit gzip_source(buffered_input& in) : unpacking_source(in, "gzip") { inflateInit2(&stream_, 16 + MAX_WBITS); }
  ~gzip_source() override { inflateEnd(&stream_); }

 private:
  step unpack(std::string_view packed, char* into, std::size_t capacity) override {
    // Like gzip itself, this allows zeros behind a stream.
    if (at_stream_end_ && packed.starts_with('\0')) return {1, 0, true};
    if (at_stream_end_) inflateReset(&stream_);
    stream_.next_in = reinterpret_cast<const Bytef*>(packed.begin());
    stream_.avail_in = static_cast<uInt>(packed.size());
    stream_.next_out = reinterpret_cast<Bytef*>(into);
    stream_.avail_out = static_cast<uInt>(capacity);
    const int status = inflate(&stream_, Z_NO_FLUSH);
    step done{packed.size() - stream_.avail_in, capacity - stream_.avail_out, status == Z_STREAM_END};
    if (status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR)
      done.error = stream_.msg != nullptr ? stream_.msg : zError(status);
    return done;
  }
  z_stream stream_{};
};

class zstd_source final : public unpacking_source {
 public:
  explicit zstd_source(buffered_input& in) : unpacking_source(in, "zstd") {
    // Large dumps are often packed with `zstd --long=31`. A frame gets only the window that it declares.
    ZSTD_DCtx_setParameter(context_, ZSTD_d_windowLogMax, 31);
  }
  ~zstd_source() override { ZSTD_freeDCtx(context_); }

 private:
  step unpack(std::string_view packed, char* into, std::size_t capacity) override {
    ZSTD_inBuffer from{packed.data(), packed.size(), 0};
    ZSTD_outBuffer to{into, capacity, 0};
    const std::size_t status = ZSTD_decompressStream(context_, &to, &from);
    return {from.pos, to.pos, status == 0, ZSTD_isError(status) != 0 ? ZSTD_getErrorName(status) : nullptr};
  }
  ZSTD_DCtx* context_ = ZSTD_createDCtx();
};

}  // namespace

result<decompression> decompress(buffered_input& in) {
  const auto head = in.peek(4);
  if (!head) return head.error();
  if (head->starts_with("\x1f\x8b\x08")) return decompression{"gzip", std::make_unique<gzip_source>(in)};
  // pzstd begins with a skippable frame.
  if (*head == "\x28\xb5\x2f\xfd" || *head == "\x50\x2a\x4d\x18")
    return decompression{"zstd", std::make_unique<zstd_source>(in)};
  return decompression{};
}

}  // namespace waggle::ctl
