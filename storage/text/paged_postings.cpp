// Postings and word lists that stay on disk (ADR 0122). The terms, the rows' lengths and the notes of long lists are in
// memory; a list is copied when a search asks for it.
#include <algorithm>
#include <utility>

#include "base/codec.hpp"
#include "storage/text/list_reader.hpp"
#include "storage/text/postings.hpp"
#include "storage/text/word_lists.hpp"

namespace waggle {

void postings_view::write_notes(byte_writer& out) const {
  out.varint(directory_bytes_);
  out.varint(blocks_.size());
  for (const auto& block : blocks_) {
    out.varint(block.offset);
    out.fixed(block.last_row);
    out.varint(block.count_max);
    for (const auto length : block.shortest) out.fixed(length);
  }
  out.varint(long_lists_.size());
  for (const auto& list : long_lists_) {
    out.varint(list.term);
    out.varint(list.first_block);
  }
}

void postings_view::read_notes(byte_reader& in) {
  const auto blocks = in.varint();
  blocks_.reserve(std::min<std::uint64_t>(blocks, in.left()));
  for (auto left = blocks; left > 0 && in.ok(); --left) {
    auto& block = blocks_.emplace_back();
    block.offset = in.varint();
    block.last_row = in.fixed<std::uint32_t>();
    block.count_max = static_cast<std::uint32_t>(in.varint());
    for (auto& length : block.shortest) length = in.fixed<std::uint16_t>();
  }
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    long_lists_.push_back({in.varint(), in.varint()});
    if (long_lists_.back().first_block >= blocks_.size()) in.fail();
  }
  blocks_.shrink_to_fit();
  long_lists_.shrink_to_fit();
}

result<postings_view> postings_view::open_paged(std::string_view unread, const list_reader& reader,
                                                byte_reader& notes) {
  const auto directory_bytes = notes.varint();
  const auto directory = std::make_shared<const std::string>(reader.copy_of(unread.substr(0, directory_bytes)));
  bool has_words = false;
  auto view = open_directory(*directory, unread, has_words);
  if (!view) return view;
  view->read_notes(notes);
  if (!notes.ok() || view->directory_bytes_ != directory_bytes)
    return failure(ec::corrupt_data, "the notes of a postings section are malformed");
  view->directory_ = directory;
  view->reader_ = &reader;
  if (!has_words) return view;
  auto words = word_lists::open_paged(unread.substr(directory_bytes + view->list_bytes_), reader);
  if (!words) return words.error();
  view->words_ = std::move(*words);
  return view;
}

posting_cursor postings_view::read_list_at(std::size_t term) const {
  auto bytes = std::make_shared<const std::string>(reader_->copy_of(list_at(term)));
  posting_cursor cursor(*bytes);
  cursor.copy_ = std::move(bytes);
  return cursor;
}

result<word_lists::ptr> word_lists::open_paged(std::string_view unread, const list_reader& reader) {
  constexpr std::size_t number = sizeof(std::uint64_t);
  const auto words = byte_reader(reader.copy_of(unread.substr(0, number))).fixed<std::uint64_t>();
  if (words > unread.size() / number || (words + 2) * number > unread.size())
    return failure(ec::corrupt_data, "the words of a postings section are damaged");
  auto opened = std::make_shared<word_lists>();
  opened->own_ = reader.copy_of(unread.substr(number, (words + 1) * number));
  opened->words_ = words;
  opened->places_ = opened->own_.data();
  opened->entries_ = unread.data() + (words + 2) * number;
  opened->entry_bytes_ = unread.size() - (words + 2) * number;
  opened->reader_ = &reader;
  return ptr(std::move(opened));
}

void word_lists::for_each_paged(std::string_view beginning,
                                const std::function<void(std::string_view, posting_cursor)>& visit) const {
  // Its list may be long, so only as much of a word is read as the comparison needs.
  const auto start_of = [&](std::uint64_t word) {
    constexpr std::size_t size_bytes_max = 10;
    const auto head = reader_->copy_of(entry_at(word).substr(0, size_bytes_max + beginning.size()));
    byte_reader in(head);
    const auto size = in.varint();
    return std::string(in.raw(std::min<std::uint64_t>(size, beginning.size())));
  };
  std::uint64_t first = 0;
  for (auto end = beginning.empty() ? 0 : words_; first < end;) {
    const auto middle = first + (end - first) / 2;
    if (start_of(middle) < beginning)
      first = middle + 1;
    else
      end = middle;
  }
  for (; first < words_ && (beginning.empty() || start_of(first) == beginning); ++first) {
    const auto entry = reader_->copy_of(entry_at(first));
    byte_reader in(entry);
    const auto word = in.text();
    visit(word, posting_cursor(in.raw(in.left())));
  }
}

}  // namespace waggle
