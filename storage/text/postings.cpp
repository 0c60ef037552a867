#include "storage/text/postings.hpp"

#include <algorithm>
#include <cassert>
#include <limits>

#include "base/codec.hpp"
#include "storage/text/text_fields.hpp"
#include "storage/text/word_lists.hpp"

namespace waggle {
namespace {

constexpr std::uint64_t postings_magic = 0x010054534F504757ull;  // "WGPOST\0\1" in memory
constexpr std::uint32_t without_words = 1, with_words = 2, with_analysis = 3, with_fields = 4;
constexpr std::size_t header_bytes = 32;
constexpr std::uint64_t row_limit = std::numeric_limits<std::uint32_t>::max();

bool read_analysis(byte_reader& in, text_analysis& out) {
  const auto tokenizer = in.fixed<std::uint8_t>(), folding = in.fixed<std::uint8_t>();
  out = {static_cast<text_tokenizer>(tokenizer), folding != 0, std::string(in.text())};
  return in.ok() && out.tokenizer <= text_tokenizer::code && folding <= 1 && std::ranges::count(text_languages(), out.language) != 0;
}

bool read_fields(byte_reader& in, text_analysis& out) {
  std::vector<text_field> fields(in.fixed<std::uint8_t>());
  for (auto& field : fields) field = {std::string(in.text()), in.fixed<std::uint8_t>()};
  out.fields = std::make_shared<const std::vector<text_field>>(std::move(fields));
  return in.ok() && are_valid_text_fields(*out.fields);
}

}  // namespace

void growing_postings::add(std::uint32_t row, std::uint32_t count) {
  assert(count > 0 && (documents == 0 || row > last_row));
  const std::uint64_t gap = documents == 0 ? row : row - last_row - 1;
  byte_writer out(bytes);
  out.varint(gap * 2 + (count == 1));
  if (count != 1) out.varint(count);
  last_row = row;
  ++documents;
}

void growing_postings::write_to(std::string& out) const {
  byte_writer(out).varint(documents);
  out += bytes;
}

void posting_block::add(std::uint32_t row, std::uint32_t count, std::uint32_t length) {
  last_row = row;
  count_max = std::max(count_max, count);
  auto& least = shortest[std::min<std::uint32_t>(count, 3) - 1];
  // Of longer documents it is enough to know that they are not shorter than this.
  least = static_cast<std::uint16_t>(std::min<std::uint32_t>({least, length, none - 1u}));
}

void postings_builder::add(std::uint32_t row, const document_terms& document) {
  assert(row >= lengths_.size() && row < row_limit);
  lengths_.resize(std::size_t{row} + 1);
  fingerprints_.resize(std::size_t{row} + 1);
  lengths_[row] = document.length;
  fingerprints_[row] = document.fingerprint;
  for (const auto& [term, count] : document.terms) lists_[term].add(row, count);
}

postings_data postings_builder::finish(std::string_view words, const text_analysis& analysis) {
  std::vector<std::pair<std::uint64_t, const growing_postings*>> sorted;
  sorted.reserve(lists_.size());
  for (const auto& [term, list] : lists_) sorted.emplace_back(term, &list);
  std::sort(sorted.begin(), sorted.end(), [](const auto& a, const auto& b) { return a.first < b.first; });

  std::string lists;
  std::vector<std::uint64_t> offsets{0};
  offsets.reserve(sorted.size() + 1);
  for (const auto& entry : sorted) {
    entry.second->write_to(lists);
    offsets.push_back(lists.size());
  }

  postings_data data;
  data.bytes.reserve(header_bytes + offsets.size() * 16 + lengths_.size() * 12 + lists.size() + words.size());
  byte_writer out(data.bytes);
  out.fixed(postings_magic);
  const bool names_analysis = !analysis.indexes_like({});
  out.fixed(analysis.fields ? with_fields : names_analysis ? with_analysis : words.empty() ? without_words : with_words);
  out.fixed(static_cast<std::uint32_t>(lengths_.size()));
  out.fixed(static_cast<std::uint64_t>(sorted.size()));
  out.fixed(static_cast<std::uint64_t>(lists.size()));
  if (names_analysis) {
    out.fixed(static_cast<std::uint8_t>(analysis.tokenizer));
    out.fixed(static_cast<std::uint8_t>(analysis.accent_folding));
    out.text(analysis.language);
  }
  if (analysis.fields) {
    out.fixed(static_cast<std::uint8_t>(analysis.fields->size()));
    for (const auto& field : *analysis.fields) {
      out.text(field.key);
      out.fixed(field.weight);
    }
  }
  for (const auto& entry : sorted) out.fixed(entry.first);
  for (const auto offset : offsets) out.fixed(offset);
  for (const auto fingerprint : fingerprints_) out.fixed(fingerprint);
  for (const auto length : lengths_) out.fixed(length);
  out.raw(lists);
  out.raw(words);
  *this = {};
  return data;
}

posting_cursor::posting_cursor(std::string_view list) : begin_(list.data()), at_(begin_), end_(begin_ + list.size()) {
  std::uint64_t documents = 0;
  if (!varint(documents) || documents == 0 || documents > row_limit) return;
  documents_ = left_ = static_cast<std::uint32_t>(documents);
  read();
}

posting_cursor::posting_cursor(const growing_postings& list, std::span<const posting_block> blocks)
    : begin_(list.bytes.data()),
      at_(begin_),
      end_(begin_ + list.bytes.size()),
      blocks_(blocks),
      documents_(list.documents),
      left_(list.documents) {
  if (left_ != 0) read();
}

bool posting_cursor::long_varint(std::uint64_t& value) {
  value = 0;
  for (int shift = 0; shift < 64 && at_ != end_; shift += 7) {
    const auto byte = static_cast<unsigned char>(*at_++);
    value |= std::uint64_t{byte & 0x7Fu} << shift;
    if (byte < 128) return true;
  }
  return false;
}

void posting_cursor::skip_blocks(std::uint32_t row) {
  const auto from = blocks_.begin() + static_cast<std::ptrdiff_t>(block_);
  const auto found = std::lower_bound(from, blocks_.end(), row,
                                      [](const posting_block& b, std::uint32_t r) { return b.last_row < r; });
  block_ = static_cast<std::size_t>(found - blocks_.begin());
  if (found == blocks_.end() || found->offset > static_cast<std::uint64_t>(end_ - begin_)) {
    left_ = 0;
    return;
  }
  const auto last_before = std::prev(found)->last_row;  // there is one: `row` lies behind the block that it came from
  if (row_ > last_before) return;
  at_ = begin_ + found->offset;
  next_row_ = std::uint64_t{last_before} + 1;
  left_ = documents_ - static_cast<std::uint32_t>(block_) * posting_block::documents;
  read();
}

result<postings_view> postings_view::open_directory(std::string_view directory, std::string_view section, bool& has_words) {
  byte_reader header(directory);
  const auto magic = header.fixed<std::uint64_t>();
  const auto version = header.fixed<std::uint32_t>();
  const auto rows = header.fixed<std::uint32_t>();
  const auto terms = header.fixed<std::uint64_t>();
  const auto list_bytes = header.fixed<std::uint64_t>();
  if (!header.ok() || magic != postings_magic) return failure(ec::corrupt_data, "not a postings section");
  if (version < without_words || version > with_fields)
    return failure(ec::corrupt_data, "unknown version of a postings section");
  postings_view view;
  if ((version >= with_analysis && !read_analysis(header, view.analysis_)) || (version == with_fields && !read_fields(header, view.analysis_)))
    return failure(ec::corrupt_data, "a postings section has an unknown text analysis");
  // Each count is bounded by the size first, so the sum cannot wrap.
  const std::size_t header_size = directory.size() - header.left();
  const std::uint64_t size = section.size() - header_size;
  const bool fits = terms <= size / 16 && rows <= size / 12 && list_bytes <= size;
  const std::uint64_t used = fits ? terms * 16 + 8 + std::uint64_t{rows} * 12 + list_bytes : size + 1;
  if (used > size || (version == without_words && used != size) || used - list_bytes > header.left())
    return failure(ec::corrupt_data, "a postings section has the wrong size");

  view.rows_ = rows;
  view.terms_ = static_cast<std::size_t>(terms);
  view.term_ids_ = directory.data() + header_size;
  view.offsets_ = view.term_ids_ + terms * 8;
  view.fingerprints_ = view.offsets_ + (terms + 1) * 8;
  view.lengths_ = view.fingerprints_ + std::size_t{rows} * 8;
  view.directory_bytes_ = header_size + (used - list_bytes);
  view.lists_ = section.data() + view.directory_bytes_;
  view.list_bytes_ = list_bytes;
  has_words = version != without_words && (version < with_analysis || used != size);
  return view;
}

result<postings_view> postings_view::open(std::span<const std::byte> bytes) {
  const std::string_view section(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  bool has_words = false;
  auto view = open_directory(section, section, has_words);
  if (!view) return view;
  if (!view->read_lists(view->list_bytes_)) return failure(ec::corrupt_data, "a posting list is damaged");
  if (!has_words) return view;
  auto words = word_lists::open(section.substr(view->directory_bytes_ + view->list_bytes_), view->rows_);
  if (!words) return words.error();
  view->words_ = std::move(*words);
  return view;
}

bool postings_view::read_lists(std::uint64_t list_bytes) {
  if (offset_at(0) != 0 || offset_at(terms_) != list_bytes) return false;
  for (std::size_t i = 0; i < terms_; ++i) {
    if (i > 0 && term_at(i - 1) >= term_at(i)) return false;
    if (offset_at(i) > offset_at(i + 1) || offset_at(i + 1) > list_bytes || !read_list(i)) return false;
  }
  blocks_.shrink_to_fit();
  long_lists_.shrink_to_fit();
  return true;
}

bool postings_view::read_list(std::size_t term) {
  posting_cursor cursor(list_at(term));
  if (cursor.done() || cursor.documents() > rows_) return false;
  const bool noted = cursor.documents() > posting_block::documents;
  if (noted) long_lists_.push_back({term, blocks_.size()});
  const char* from = cursor.begin_;
  for (std::uint32_t n = 0;; ++n) {
    if (noted) {
      if (n % posting_block::documents == 0)
        blocks_.emplace_back().offset = static_cast<std::uint64_t>(from - cursor.begin_);
      blocks_.back().add(cursor.row(), cursor.count(), length(cursor.row()));
    }
    if (cursor.left_ == 1) break;
    from = cursor.at_;
    cursor.advance();
    if (cursor.done()) return false;  // the list ends before its documents do
  }
  return cursor.row() < rows_ && cursor.at_ == cursor.end_;
}

std::size_t postings_view::notes_bytes() const {
  return blocks_.capacity() * sizeof(posting_block) + long_lists_.capacity() * sizeof(long_list) +
         (words_ ? words_->own_bytes() : 0) + (directory_ ? directory_->size() : 0);
}

std::span<const posting_block> postings_view::blocks_of(std::size_t term, std::uint32_t documents) const {
  if (documents <= posting_block::documents) return {};
  const auto found = std::lower_bound(long_lists_.begin(), long_lists_.end(), term,
                                      [](const long_list& l, std::size_t t) { return l.term < t; });
  const auto count = (documents + posting_block::documents - 1) / posting_block::documents;
  // The mapped list may have been damaged since its blocks were noted.
  if (found == long_lists_.end() || found->term != term) return {};
  if (found->first_block + count != (found + 1 == long_lists_.end() ? blocks_.size() : found[1].first_block)) return {};
  return std::span(blocks_).subspan(found->first_block, count);
}

posting_cursor postings_view::find(std::uint64_t term) const {
  std::size_t low = 0, high = terms_;
  while (low < high) {
    const auto middle = low + (high - low) / 2;
    if (term_at(middle) < term) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  if (low == terms_ || term_at(low) != term) return {};
  auto cursor = cursor_at(low);
  cursor.blocks_ = blocks_of(low, cursor.documents());
  return cursor;
}

}  // namespace waggle
