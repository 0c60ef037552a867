#include "storage/kv/write_journal.hpp"

#include <utility>

#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
// The pages are in the Raft log's family, which is neither replicated nor backed up. No group has this prefix.
constexpr std::string_view journal_prefix = "\xff\xff\xff\xff\xff\xff\xff\xffJ";
constexpr std::size_t journal_page_bytes_max = std::size_t{1} << 20;

std::string journal_key(std::uint64_t number) {
  std::string key(journal_prefix);
  for (int shift = 56; shift >= 0; shift -= 8) key += static_cast<char>(number >> shift);
  return key;
}

std::uint64_t journal_number(std::string_view key) {
  std::uint64_t number = 0;
  for (const unsigned char byte : key.substr(journal_prefix.size())) number = number << 8 | byte;
  return number;
}
}  // namespace

journal_page::~journal_page() {
  if (stored_by_) stored_by_->release(number_);
}

result<std::vector<journal_page_ptr>> write_journal::load(const kv_store& store) {
  std::vector<std::pair<std::uint64_t, std::string>> stored;
  const auto keep = [&stored](std::string_view key, std::string_view value) {
    stored.emplace_back(journal_number(key), value);
    return true;
  };
  if (const auto read = store.scan(kv_family::raft_log, journal_key(0), journal_key(UINT64_MAX), keep); !read)
    return read.error();
  std::vector<journal_page_ptr> pages;
  for (auto& [number, bytes] : stored) {
    const auto page = std::make_shared<journal_page>();
    page->bytes_ = std::move(bytes);
    page->durable_ = true;
    pages.push_back(page);
    const std::lock_guard lock(mutex_);
    register_page(*page, number);
  }
  return pages;
}

journal_page_ptr write_journal::add(std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  auto page = open_.lock();
  if (!page || page->bytes_.size() > journal_page_bytes_max) {
    page = std::make_shared<journal_page>();
    open_ = page;
  }
  page->bytes_.append(bytes);
  return page;
}

result<void> write_journal::commit(kv_store& store, kv_batch& batch, std::uint64_t life) {
  std::shared_ptr<journal_page> page;
  std::vector<std::uint64_t> released;
  {
    const std::lock_guard lock(mutex_);
    page = std::exchange(open_, {}).lock();
    if (page) register_page(*page, last_number_ + 1);
    released.swap(released_);
  }
  for (const auto number : released) batch.erase(kv_family::raft_log, journal_key(number));
  if (page) batch.put(kv_family::raft_log, journal_key(page->number_), page->bytes_);
  auto written = store.write(batch, kv_sync::yes, life);
  if (!written) {
    for (const auto number : released) release(number);
  } else if (page) {
    page->durable_.store(true, std::memory_order_release);
  }
  return written;
}

result<void> write_journal::drain(kv_store& store, std::chrono::milliseconds timeout) {
  kv_batch batch;
  {
    std::unique_lock lock(mutex_);
    const auto last = last_number_;
    if (last == 0) return {};
    page_released_.wait_for(lock, timeout, [&] { return held_.empty() || *held_.begin() > last; });
    // By range, because a commit that has taken the released numbers may not have reached the store yet.
    std::uint64_t first = 0;
    for (const auto number : held_)
      batch.erase_range(kv_family::raft_log, journal_key(std::exchange(first, number + 1)), journal_key(number));
    batch.erase_range(kv_family::raft_log, journal_key(first), journal_key(last_number_ + 1));
  }
  return store.write(batch, kv_sync::no);
}

/// Under the lock.
void write_journal::register_page(journal_page& page, std::uint64_t number) {
  page.stored_by_ = shared_from_this();
  page.number_ = last_number_ = number;
  held_.insert(held_.end(), number);
}

void write_journal::release(std::uint64_t number) {
  if (keeps_pages_) return;
  const std::lock_guard lock(mutex_);
  held_.erase(number);
  released_.push_back(number);
  page_released_.notify_all();
}

}  // namespace waggle
