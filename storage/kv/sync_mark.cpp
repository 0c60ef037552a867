#include "storage/kv/sync_mark.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <fstream>
#include <string>

#include "base/checksum.hpp"
#include "base/codec.hpp"

namespace waggle {
namespace {
constexpr auto sync_mark_name = "SYNCED";

std::string encode_sync_mark(std::uint64_t sequence) {
  std::string bytes;
  byte_writer w(bytes);
  w.fixed(sequence);
  w.fixed(crc32c(bytes));
  return bytes;
}
}  // namespace

sync_mark::~sync_mark() {
  if (file_ >= 0) ::close(file_);
}

std::uint64_t sync_mark::read(const std::filesystem::path& directory) {
  auto bytes = encode_sync_mark(0);
  std::ifstream(directory / sync_mark_name, std::ios::binary).read(bytes.data(), std::ssize(bytes));
  const auto sequence = byte_reader(bytes).fixed<std::uint64_t>();
  return bytes == encode_sync_mark(sequence) ? sequence : 0;
}

void sync_mark::open(const std::filesystem::path& directory) {
  file_ = ::open((directory / sync_mark_name).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0640);
}

void sync_mark::write(std::uint64_t sequence) const {
  if (file_ < 0) return;
  const auto bytes = encode_sync_mark(sequence);
  // A failure leaves an older mark, or none.
  [[maybe_unused]] const auto written = ::pwrite(file_, bytes.data(), bytes.size(), 0);
}

}  // namespace waggle
