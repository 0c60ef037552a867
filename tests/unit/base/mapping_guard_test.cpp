#include "base/mapping_guard.hpp"

#include <doctest/doctest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <optional>
#include <string>

namespace waggle {
namespace {

struct guarded_file {
  static constexpr std::size_t pages = 100;

  explicit guarded_file(std::uint64_t tag) {
    const std::string text(pages * page_bytes, 'x');
    REQUIRE(::write(fd, text.data(), text.size()) > 0);
    base = static_cast<char*>(::mmap(nullptr, text.size(), PROT_READ, MAP_SHARED, fd, 0));
    guard.emplace(std::string_view(base, text.size()), fd).set_tag(tag);
  }
  ~guarded_file() {
    guard.reset();
    ::munmap(base, pages * page_bytes);
    ::close(fd);
  }
  char read(std::size_t page) const { return static_cast<const volatile char*>(base)[page * page_bytes]; }

  const std::size_t page_bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  const int fd = ::memfd_create("guarded", MFD_CLOEXEC);
  char* base = nullptr;
  std::optional<mapping_guard> guard;
};

TEST_CASE("a truncated mapping reads as zeros, and only its own readers hear of it") {
  const guarded_file other(2);
  const auto before = mapping_guard::epoch();
  {
    const guarded_file cut(1);
    REQUIRE(::ftruncate(cut.fd, 0) == 0);
    for (std::size_t page = 0; page < guarded_file::pages; ++page) CHECK(cut.read(page) == 0);
    CHECK(cut.guard->damaged());
    CHECK(mapping_guard::any_damaged());
  }
  CHECK(mapping_guard::damaged_since(before, 1));
  CHECK_FALSE(mapping_guard::damaged_since(before, 2));
  CHECK_FALSE(mapping_guard::damaged_since(mapping_guard::epoch(), 1));
  CHECK_FALSE(mapping_guard::any_damaged());
  CHECK(other.read(1) == 'x');
  CHECK_FALSE(guarded_file(3).guard->damaged());
}

}  // namespace
}  // namespace waggle
