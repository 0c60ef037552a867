#include "tools/wagglectl/private_file.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace waggle::ctl {
namespace {

command_failure cannot_write_file(const std::string& path) {
  return {exit_code::failed, path + " can't be written: " + std::generic_category().message(errno)};
}

}  // namespace

outcome<std::uint64_t> save_private_file(command_context& context, const std::string& path,
                                         const std::function<outcome<std::uint64_t>(std::ostream&)>& write) {
  const auto write_to = [&](const std::string& name) -> outcome<std::uint64_t> {
    std::ofstream out(name, std::ios::binary);
    if (!out) return cannot_write_file(path);
    auto written = write(out);
    out.close();
    if (written && !out) return cannot_write_file(path);
    return written;
  };
  std::error_code failed;
  std::string target = path;
  if (const auto present = std::filesystem::status(path, failed); std::filesystem::exists(present)) {
    if (!std::filesystem::is_regular_file(present)) return write_to(path);
    if (auto agreed = confirm(context.io, "Overwrite " + printable(path), context.global.yes); !agreed)
      return agreed.error();
    if (const auto resolved = std::filesystem::canonical(path, failed); !failed) target = resolved.string();
  }
  std::string part = target + ".XXXXXX";
  const int descriptor = ::mkstemp(part.data());  // with mode 600
  if (descriptor < 0) return cannot_write_file(path);
  auto written = write_to(part);
  if (written && (::fsync(descriptor) != 0 || std::rename(part.c_str(), target.c_str()) != 0))
    written = cannot_write_file(path);
  ::close(descriptor);
  if (!written) ::unlink(part.c_str());
  return written;
}

}  // namespace waggle::ctl
