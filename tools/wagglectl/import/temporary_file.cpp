#include "tools/wagglectl/import/temporary_file.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <vector>

namespace waggle::ctl {

result<std::unique_ptr<temporary_file>> temporary_file::copy_of(byte_source& source) {
  const char* chosen = std::getenv("TMPDIR");
  const std::string folder = chosen != nullptr && *chosen != '\0' ? chosen : "/var/tmp";
  const auto refused = [&folder] {
    return failure(ec::io_error, "Cannot copy the source to " + folder + ": " + std::strerror(errno) +
                                     "; set TMPDIR to a folder with enough space");
  };
  std::string path = folder + "/waggle-import-XXXXXX";
  const int descriptor = ::mkstemp(path.data());
  if (descriptor < 0) return refused();
  ::close(descriptor);
  std::unique_ptr<temporary_file> file(new temporary_file(path));
  std::ofstream out(path, std::ios::binary);
  std::vector<char> buffer(std::size_t{1} << 16);
  for (;;) {
    const auto n = source.read(buffer.data(), buffer.size());
    if (!n) return n.error();
    if (*n == 0) break;
    if (!out.write(buffer.data(), static_cast<std::streamsize>(*n))) return refused();
  }
  if (!out.flush()) return refused();
  return file;
}

temporary_file::~temporary_file() { ::unlink(path_.c_str()); }

}  // namespace waggle::ctl
