#include "storage/text/word_lists.hpp"

#include <algorithm>
#include <atomic>
#include <cassert>
#include <chrono>
#include <mutex>
#include <thread>
#include <vector>

#include "base/codec.hpp"
#include "base/work_limit.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle {
namespace {

/// Whether the list has all of its documents, and they are among so many rows.
bool is_whole(posting_cursor list, std::uint32_t rows) {
  for (; !list.done(); list.advance())
    if (list.row() >= rows) return false;
  return list.documents() != 0;
}

}  // namespace

void word_lists_builder::entry::flush() {
  if (count != 0) list.add(row, count);
  count = 0;
}

word_lists_builder::entry& word_lists_builder::entry_of(std::string_view word) {
  auto found = words_.find(word);
  if (found == words_.end()) found = words_.try_emplace(std::string(word)).first;
  return found->second;
}

growing_postings& word_lists_builder::list_of(std::string_view word) {
  auto& e = entry_of(word);
  e.flush();
  return e.list;
}

void word_lists_builder::add(std::uint32_t row, std::string_view word) {
  auto& e = entry_of(word);
  if (e.row != row) e.flush();
  e.row = row;
  ++e.count;
}

std::string word_lists_builder::finish() {
  if (words_.empty()) return {};
  std::vector<decltype(words_)::value_type*> sorted;
  sorted.reserve(words_.size());
  for (auto& entry : words_) sorted.push_back(&entry);
  std::sort(sorted.begin(), sorted.end(), [](const auto* a, const auto* b) { return a->first < b->first; });
  std::string places, entries;
  byte_writer out_places(places), out_entries(entries);
  out_places.fixed(static_cast<std::uint64_t>(sorted.size()));
  out_places.fixed(std::uint64_t{0});
  for (auto* word : sorted) {
    auto& e = word->second;
    e.flush();
    out_entries.text(word->first);
    e.list.write_to(entries);
    out_places.fixed(static_cast<std::uint64_t>(entries.size()));
  }
  *this = {};
  return places + entries;
}

result<word_lists::ptr> word_lists::open(std::string_view bytes, std::uint32_t rows) {
  auto opened = std::make_shared<word_lists>();
  if (!opened->read(bytes, rows)) return failure(ec::corrupt_data, "the words of a postings section are damaged");
  return ptr(std::move(opened));
}

word_lists::ptr word_lists::made(std::string bytes, std::uint32_t rows) {
  auto made = std::make_shared<word_lists>();
  made->own_ = std::move(bytes);
  [[maybe_unused]] const bool sound = made->own_.empty() || made->read(made->own_, rows);
  assert(sound);
  return made;
}

struct word_lists::unread {
  unread(std::uint32_t count, text_of_row of) : rows(count), text(std::move(of)) {}
  const std::uint32_t rows;
  std::atomic<bool> whole{false};  ///< `lists` is there, and nothing changes any more
  std::mutex at_work;
  text_of_row text;
  word_lists_builder builder;
  std::uint32_t next = 0;  ///< row
  ptr lists;
};

word_lists::ptr word_lists::later(std::uint32_t rows, text_of_row text) {
  auto made = std::make_shared<word_lists>();
  made->unread_ = std::make_shared<unread>(rows, std::move(text));
  return made;
}

const word_lists& word_lists::complete() const {
  auto& u = *unread_;
  while (!u.whole.load(std::memory_order_acquire)) {
    work_limit::check();
    const std::unique_lock lock(u.at_work, std::try_to_lock);
    if (!lock) {
      // Somebody else's work, which may end by his limit.
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    } else if (!u.whole.load(std::memory_order_relaxed)) {
      for (; u.next < u.rows; ++u.next) {
        work_limit::check();
        const auto keep = [&](std::string_view word) { u.builder.add(u.next, word); };
        if (const auto text = u.text(u.next)) scan_words(*text, keep);
      }
      u.lists = made(u.builder.finish(), u.rows);
      u.whole.store(true, std::memory_order_release);
    }
  }
  return *u.lists;
}

std::size_t word_lists::own_bytes() const {
  if (!unread_) return own_.size();
  return unread_->whole.load(std::memory_order_acquire) ? unread_->lists->own_bytes() : 0;
}

bool word_lists::read(std::string_view bytes, std::uint32_t rows) {
  byte_reader header(bytes.substr(0, 8));
  const auto words = header.fixed<std::uint64_t>();
  if (!header.done() || words > bytes.size() / 8 || (words + 2) * 8 > bytes.size()) return false;
  places_ = bytes.data() + 8;
  entries_ = places_ + (words + 1) * 8;
  const auto size = entry_bytes_ = bytes.size() - (words + 2) * 8;
  if (place_at(0) != 0 || place_at(words) != size) return false;
  std::string_view before;
  for (std::uint64_t w = 0; w < words; ++w) {
    if (place_at(w) > place_at(w + 1) || place_at(w + 1) > size) return false;
    byte_reader entry(entry_at(w));
    const auto word = entry.text();
    if (!entry.ok() || word.empty() || word <= before) return false;
    before = word;
    if (!is_whole(posting_cursor(list_at(w)), rows)) return false;
  }
  words_ = words;
  return true;
}

std::uint64_t word_lists::place_at(std::uint64_t word) const {
  std::uint64_t place;
  std::memcpy(&place, places_ + word * 8, sizeof place);
  return place;
}

std::string_view word_lists::entry_at(std::uint64_t word) const {
  const auto first = place_at(word), end = place_at(word + 1);
  return first <= end && end <= entry_bytes_ ? std::string_view(entries_ + first, end - first) : std::string_view();
}

std::string_view word_lists::word_at(std::uint64_t word) const { return byte_reader(entry_at(word)).text(); }

std::string_view word_lists::list_at(std::uint64_t word) const {
  const auto entry = entry_at(word);
  byte_reader reader(entry);
  reader.text();
  return entry.substr(entry.size() - reader.left());
}

std::uint64_t word_lists::first_from(std::string_view beginning) const {
  std::uint64_t low = 0, high = words_;
  while (low < high) {
    const auto middle = low + (high - low) / 2;
    if (word_at(middle) < beginning) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

}  // namespace waggle
