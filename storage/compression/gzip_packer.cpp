#include "storage/compression/gzip_packer.hpp"

#include <zlib.h>

#include <new>

namespace waggle {

struct gzip_packer::state {
  z_stream stream{};
};

gzip_packer::gzip_packer(int level) : state_(std::make_unique<state>()) {
  constexpr int gzip_window = 15 + 16, memory_level = 8;
  if (deflateInit2(&state_->stream, level, Z_DEFLATED, gzip_window, memory_level, Z_DEFAULT_STRATEGY) != Z_OK) throw std::bad_alloc();
}

gzip_packer::~gzip_packer() { deflateEnd(&state_->stream); }

void gzip_packer::run(std::string_view text, std::string& out, bool last) {
  constexpr std::size_t step = 64 * 1024;
  auto& z = state_->stream;
  z.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));  // zlib only reads it
  z.avail_in = static_cast<uInt>(text.size());
  do {
    const auto before = out.size();
    out.resize(before + step);
    z.next_out = reinterpret_cast<Bytef*>(out.data() + before);
    z.avail_out = step;
    deflate(&z, last ? Z_FINISH : Z_NO_FLUSH);
    out.resize(before + step - z.avail_out);
  } while (z.avail_out == 0);
}

}  // namespace waggle
