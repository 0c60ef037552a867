#include "base/mapping_guard.hpp"

#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <mutex>
#include <utility>

namespace waggle {

/// Slots are reused but never freed, so the signal handler can walk their list without a lock.
struct mapping_guard::slot {
  std::atomic<std::uintptr_t> begin{0};  ///< 0: unused
  std::atomic<std::size_t> size{0};
  std::atomic<std::uint64_t> tag{0};
  std::atomic<unsigned> faults{0};
  std::atomic<bool> damaged{false};
  std::pair<dev_t, ino_t> file{};
  slot* next = nullptr;
  slot* next_unused = nullptr;
};

namespace {
using slot = mapping_guard::slot;

std::mutex slots_mutex;
std::atomic<slot*> all_slots{nullptr};
slot* unused_slots = nullptr;
std::atomic<std::int64_t> damaged_slots{0};
std::atomic<std::uint64_t> damage_epoch{0};
std::array<std::atomic<std::uint64_t>, 4096> tags_by_epoch{};
struct sigaction earlier_handler{};
std::uintptr_t page_bytes = 0;

slot* slot_at(std::uintptr_t address) {
  for (slot* one = all_slots; one != nullptr; one = one->next) {
    const std::uintptr_t begin = one->begin;
    // The slot may be reused between two loads.
    if (begin != 0 && address - begin < one->size && one->begin == begin) return one;
  }
  return nullptr;
}

void advance_epoch(const slot& one) { tags_by_epoch[damage_epoch++ % tags_by_epoch.size()] = one.tag.load(); }

void mark(slot& one) {
  if (one.damaged.exchange(true)) return;
  ++damaged_slots;
  advance_epoch(one);
}

bool map_zeros(std::uintptr_t at, std::size_t size) {
  // The bare system call is safe in a signal handler; a sanitizer's wrapper is not.
  return ::syscall(SYS_mmap, at, size, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, off_t{0}) != -1;
}

bool replace_page(std::uintptr_t address) {
  // Each single page splits the mapping, and vm.max_map_count limits the parts.
  constexpr unsigned single_pages_max = 32;
  slot* one = slot_at(address);
  if (one == nullptr) return false;
  mark(*one);
  advance_epoch(*one);  // another thread may be in the middle of `mark`
  return (++one->faults <= single_pages_max && map_zeros(address - address % page_bytes, page_bytes)) ||
         map_zeros(one->begin, one->size);
}

void on_bus_error(int number, siginfo_t* info, void* /*context*/) {
  const int saved_errno = errno;
  const bool is_fault = info->si_code > 0;
  if (!is_fault || !replace_page(reinterpret_cast<std::uintptr_t>(info->si_addr))) {
    // A fault repeats by itself when the handler returns.
    ::sigaction(number, &earlier_handler, nullptr);
    if (!is_fault) ::raise(number);
  }
  errno = saved_errno;
}

void install_handler() {
  page_bytes = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
  struct sigaction action{};
  action.sa_sigaction = on_bus_error;
  action.sa_flags = SA_SIGINFO;
  ::sigaction(SIGBUS, &action, &earlier_handler);
}
}  // namespace

mapping_guard::mapping_guard(std::string_view bytes, int fd) {
  struct stat status{};
  if (fd >= 0) ::fstat(fd, &status);
  const std::lock_guard lock(slots_mutex);
  if (page_bytes == 0) install_handler();
  if (unused_slots == nullptr) {
    unused_slots = new slot;
    unused_slots->next = all_slots;
    all_slots = unused_slots;
  }
  slot_ = unused_slots;
  unused_slots = slot_->next_unused;
  slot_->file = {status.st_dev, status.st_ino};
  slot_->tag = 0;
  slot_->faults = 0;
  slot_->size = (bytes.size() + page_bytes - 1) / page_bytes * page_bytes;
  slot_->begin = reinterpret_cast<std::uintptr_t>(bytes.data());
}

mapping_guard::~mapping_guard() {
  const std::lock_guard lock(slots_mutex);
  slot_->begin = 0;
  if (slot_->damaged.exchange(false)) --damaged_slots;
  slot_->next_unused = std::exchange(unused_slots, slot_);
}

bool mapping_guard::damaged() const { return slot_->damaged; }

void mapping_guard::mark_damaged() const { mark(*slot_); }

bool mapping_guard::shows(const std::string& path) const {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 && slot_->file == std::pair(status.st_dev, status.st_ino);
}

void mapping_guard::set_tag(std::uint64_t tag) const { slot_->tag = tag; }

void mapping_guard::mark_file_damaged(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return;
  const std::lock_guard lock(slots_mutex);
  for (slot* one = all_slots; one != nullptr; one = one->next)
    if (one->begin != 0 && one->file == std::pair(status.st_dev, status.st_ino)) mark(*one);
}

void mapping_guard::mark_address_damaged(const void* address) {
  if (slot* one = slot_at(reinterpret_cast<std::uintptr_t>(address))) mark(*one);
}

bool mapping_guard::any_damaged() { return damaged_slots != 0; }

std::uint64_t mapping_guard::epoch() { return damage_epoch; }

bool mapping_guard::damaged_since(std::uint64_t epoch, std::uint64_t tag) {
  for (auto at = epoch; at != damage_epoch; ++at)
    if (tags_by_epoch[at % tags_by_epoch.size()] == tag) return true;
  return damage_epoch - epoch > tags_by_epoch.size();  // the tags were overwritten
}

}  // namespace waggle
