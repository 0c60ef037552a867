#include "storage/segment/segment.hpp"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cmath>

#include "base/limits.hpp"
#include "base/log.hpp"
#include "base/time_slice.hpp"
#include "storage/index/binary_codes.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/index/graph_search.hpp"
#include "storage/index/product_codes.hpp"
#include "storage/index/vector_codes.hpp"
#include "storage/payload/payload.hpp"
#include "storage/text/word_lists.hpp"

namespace waggle {
namespace {
std::atomic<bool> locks_segments{false};
}

static_assert(std::endian::native == std::endian::little, "sections are read in place");

/// Binds a segment's members to the sections of its file and proves what its readers rely on.
class segment_checker {
 public:
  explicit segment_checker(segment& s) : s_(s), layout_(s.layout_), rows_(s.layout_.header.rows) {}

  result<void> run() {
    for (const auto step : {&segment_checker::bind_rows, &segment_checker::bind_vectors, &segment_checker::bind_sparse,
                            &segment_checker::bind_text, &segment_checker::bind_graph})
      if (auto done = (this->*step)(); !done) return done.error();
    return {};
  }

 private:
  /// The section as an array of exactly `count` elements. The offset of every section is aligned.
  template <class T>
  result<std::span<const T>> array(section kind, std::uint64_t count) const {
    const auto bytes = layout_.find(kind);
    if (!bytes) return corrupt_segment(name_of(kind), "is missing");
    if (bytes->size() % sizeof(T) != 0 || bytes->size() / sizeof(T) != count)
      return corrupt_segment(name_of(kind), "has a wrong size");
    return std::span(reinterpret_cast<const T*>(bytes->data()), count);
  }

  /// rows + 1 ascending offsets from 0 to `end`.
  result<void> bind_offsets(section kind, std::uint64_t end, std::span<const std::uint64_t>& out) const {
    auto offsets = array<std::uint64_t>(kind, rows_ + 1);
    if (!offsets) return offsets.error();
    if (offsets->front() != 0 || offsets->back() != end || !std::is_sorted(offsets->begin(), offsets->end()))
      return corrupt_segment(name_of(kind), "offsets do not partition what they point into");
    out = *offsets;
    return {};
  }

  result<std::string_view> bytes_of(section kind) const {
    const auto bytes = layout_.find(kind);
    if (!bytes) return corrupt_segment(name_of(kind), "is missing");
    return *bytes;
  }

  static result<void> check_finite(section kind, std::span<const float> values) {
    constexpr std::size_t at_once = 16384;
    for (; !values.empty(); values = values.subspan(std::min(at_once, values.size()))) {
      end_slice_if_over();
      unsigned bad = 0;  // no branch, so the loop is vectorised
      for (const float v : values.first(std::min(at_once, values.size()))) bad |= !std::isfinite(v);
      if (bad != 0) return corrupt_segment(name_of(kind), "holds a number that is not finite");
    }
    return {};
  }

  result<void> bind_seqs() {
    auto seqs = array<std::uint64_t>(section::seqs, rows_);
    if (!seqs) return seqs.error();
    const auto& range = layout_.header.range;
    if (std::adjacent_find(seqs->begin(), seqs->end(), std::greater_equal<>()) != seqs->end())
      return corrupt_segment("seqs", "do not ascend");
    if (!seqs->empty() && (seqs->front() < range.first.value || seqs->back() > range.last.value || seqs->front() == 0))
      return corrupt_segment("seqs", "leave the segment's range");
    s_.seqs_ = *seqs;
    return {};
  }

  result<void> bind_rows() {
    if (auto done = bind_seqs(); !done) return done;
    auto ids = bytes_of(section::id_bytes);
    if (!ids) return ids.error();
    if (auto done = bind_offsets(section::id_offsets, ids->size(), s_.id_offsets_); !done) return done;
    for (std::size_t i = 0; i < rows_; ++i) {
      const auto size = s_.id_offsets_[i + 1] - s_.id_offsets_[i];
      if (size == 0 || size > limits::point_id_bytes_max) return corrupt_segment("id_offsets", "impossible id length");
    }
    auto flags = array<std::uint8_t>(section::id_flags, rows_);
    if (!flags) return flags.error();
    if (std::any_of(flags->begin(), flags->end(), [](auto f) { return f > 1; }))
      return corrupt_segment("id_flags", "unknown flag");
    auto payloads = bytes_of(section::payload_bytes);
    if (!payloads) return payloads.error();
    if (payloads->size() < segment_payload_padding) return corrupt_segment("payload_bytes", "padding is missing");
    const auto end = payloads->size() - segment_payload_padding;
    if (auto done = bind_offsets(section::payload_offsets, end, s_.payload_offsets_); !done) return done;
    s_.id_bytes_ = *ids;
    s_.id_flags_ = *flags;
    s_.payload_bytes_ = *payloads;
    return {};
  }

  result<void> bind_vectors() {
    const auto& h = layout_.header;
    auto floats = array<float>(section::vectors, rows_ * h.dimension);
    if (!floats) return floats.error();
    if (auto done = check_finite(section::vectors, *floats); !done) return done;
    s_.vectors_.data = floats->data();
    s_.vectors_.count = rows_;
    s_.vectors_.dimension = h.dimension;
    s_.vectors_.measure = h.measure;
    if (h.measure != metric::cosine) {
      if (layout_.find(section::inverse_norms)) return corrupt_segment("inverse_norms", "belong to cosine only");
      return {};
    }
    auto norms = array<float>(section::inverse_norms, rows_);
    if (!norms) return norms.error();
    if (auto done = check_finite(section::inverse_norms, *norms); !done) return done;
    s_.vectors_.inverse_norms = norms->data();
    return {};
  }

  result<void> bind_sparse() {
    const auto indices = layout_.find(section::sparse_indices);
    if (!layout_.find(section::sparse_offsets)) {
      if (indices || layout_.find(section::sparse_values)) return corrupt_segment("sparse_offsets", "is missing");
      return {};
    }
    if (!indices || indices->size() % sizeof(std::uint32_t) != 0)
      return corrupt_segment("sparse_indices", "is missing or has a wrong size");
    const auto count = indices->size() / sizeof(std::uint32_t);
    if (auto done = bind_offsets(section::sparse_offsets, count, s_.sparse_offsets_); !done) return done;
    auto values = array<float>(section::sparse_values, count);
    if (!values) return values.error();
    if (auto done = check_finite(section::sparse_values, *values); !done) return done;
    s_.sparse_indices_ = *array<std::uint32_t>(section::sparse_indices, count);
    s_.sparse_values_ = *values;
    for (std::size_t i = 0; i < rows_; ++i) {
      const auto row = s_.row(i).sparse.indices;
      if (std::adjacent_find(row.begin(), row.end(), std::greater_equal<>()) != row.end())
        return corrupt_segment("sparse_indices", "do not ascend within a row");
    }
    s_.sparse_.emplace(s_.sparse_offsets_, s_.sparse_indices_, s_.sparse_values_);
    return {};
  }

  result<void> bind_text() {
    const auto bytes = layout_.find(section::text);
    if (!bytes) return {};
    auto view = postings_view::open(std::as_bytes(std::span(*bytes)));
    if (!view) return corrupt_segment("text", view.error().log_text);
    if (view->rows() > rows_) return corrupt_segment("text", "speaks of rows that are not there");
    s_.text_ = std::move(*view);
    if (!s_.text_->words()) s_.text_->set_words(read_words());
    return {};
  }

  /// Of a file that was written before they were kept.
  word_lists::ptr read_words() const {
    return word_lists::later(s_.text_->rows(), [s = &s_](std::uint32_t row) -> std::optional<std::string> {
      auto content = text_content(s->row(row).payload);
      return content ? std::move(*content) : std::nullopt;
    });
  }

  result<void> bind_graph() {
    constexpr section kinds[] = {section::graph_header, section::graph_level0, section::graph_upper_offsets,
                                 section::graph_upper};
    if (std::none_of(std::begin(kinds), std::end(kinds), [&](section k) { return layout_.find(k); })) return {};
    std::span<const std::byte> parts[std::size(kinds)];
    for (std::size_t i = 0; i < std::size(kinds); ++i) {
      const auto bytes = layout_.find(kinds[i]);
      if (!bytes) return corrupt_segment(name_of(kinds[i]), "is missing");
      parts[i] = std::as_bytes(std::span(*bytes));
    }
    auto view = graph_view::from_sections({parts[0], parts[1], parts[2], parts[3]}, rows_);
    if (!view) return corrupt_segment("graph", view.error().log_text);
    s_.graph_ = *view;
    return bind_codes();
  }

  result<void> bind_codes() {
    auto& v = s_.vectors_;
    const auto stored = layout_.find(section::product_codes);
    if (stored && !product_codes::fits(*stored, v)) return corrupt_segment("product_codes", "has a wrong size");
    const auto consider = [&](std::unique_ptr<row_codes> codes) {
      if (keep_order(*codes, *s_.graph_, v)) s_.codes_ = std::move(codes);
    };
    if (!s_.opens_as(s_.vectors_as_)) s_.vectors_as_ = encoding::sq8;
    if (s_.vectors_as_ == encoding::pq) consider(std::make_unique<product_codes>(*stored, v.dimension));
    if (s_.vectors_as_ == encoding::binary) consider(std::make_unique<binary_codes>(v));
    if (!s_.codes_ && v.dimension <= vector_codes::dimension_max) {
      auto codes = std::make_unique<vector_codes>(v);
      codes->sketch(v.measure);
      consider(std::move(codes));
    }
    v.codes = s_.codes_.get();
    return {};
  }

  segment& s_;
  const segment_layout& layout_;
  const std::uint64_t rows_;
};

void segment::check_graph() {
  if (!graph_) return;
  duplicate_rows duplicates(vectors_);
  duplicates.sort_groups([this](std::uint32_t a, std::uint32_t b) { return row(a).id < row(b).id; });
  checked_ = std::make_shared<const checked_graph>(*graph_, vectors_, std::move(duplicates));
}

void segment::leave_on_disk(const std::string& path) {
  // Without codes each search looks at too many floats to read them all.
  if (vectors_as_ == encoding::none || !file_.shows_file() || !codes_) return;
  vectors_.reader = &stored_.emplace(path, file_.bytes().data());
  if (!locks_segments) graph_->packed = &packed_.emplace(*graph_);
  let_go();
}

result<void> segment::lock() const {
  const auto all = file_.bytes();
  if (!stored_) return file_.lock(all);
  if (auto before = file_.lock({all.data(), floats().data()}); !before) return before;
  return file_.lock({floats().end(), all.end()});
}

void segment::let_go() const {
  if (stored_) file_.release(floats());
  if (packed_) file_.release(links());
}

row_fields segment::row(std::size_t i) const {
  row_fields fields;
  fields.seq = seq_no(seqs_[i]);
  fields.id = id_bytes_.substr(id_offsets_[i], id_offsets_[i + 1] - id_offsets_[i]);
  fields.integer_id = id_flags_[i] != 0;
  fields.payload = payload_bytes_.substr(payload_offsets_[i], payload_offsets_[i + 1] - payload_offsets_[i]);
  fields.vector = {vectors_.row(i), vectors_.dimension};
  if (vectors_.inverse_norms) fields.inverse_norm = vectors_.inverse_norms[i];
  if (!sparse_offsets_.empty()) {
    const auto first = sparse_offsets_[i], count = sparse_offsets_[i + 1] - first;
    fields.sparse = {sparse_indices_.subspan(first, count), sparse_values_.subspan(first, count)};
  }
  return fields;
}

std::uint64_t segment::evictable_bytes() const {
  if (!file_.shows_file() || locks_segments) return 0;
  return file_.bytes().size() - (stored_ ? floats().size() : 0) - (packed_ ? links().size() : 0);
}

segment_bytes segment::bytes() const {
  segment_bytes out;
  out.vectors = stored_ ? 0 : floats().size();
  out.payload = payload_bytes_.size();
  out.index = file_.bytes().size() - floats().size() - out.payload + (codes_ ? codes_->bytes() : 0) + values_->bytes() +
              (text_ ? text_->notes_bytes() : 0) + (sparse_ ? sparse_->bytes() : 0);
  if (checked_) out.index += checked_->duplicates().bytes();
  if (packed_) out.index = out.index - links().size() + packed_->bytes();
  return out;
}

result<std::shared_ptr<segment>> open_segment(const std::string& path, const shard_key& expected, metric measure,
                                              std::uint32_t dimension, encoding vectors_as) {
  auto file = mapped_file::open(path);
  if (!file) return file.error();
  auto layout = read_layout(file->bytes());
  if (!layout) return layout.error();
  const auto& h = layout->header;
  if (h.key != expected) return corrupt_segment("header", "belongs to another tenant, collection or shard");
  if (h.measure != measure) return corrupt_segment("header", "has another metric");
  if (h.dimension != dimension) return corrupt_segment("header", "has another dimension");
  std::shared_ptr<segment> opened(new segment(std::move(*file), std::move(*layout), vectors_as));
  if (auto sound = segment_checker(*opened).run(); !sound) return sound.error();
  // As much as the payloads take on disk, and room for a few keys with a value of its own in each row.
  constexpr std::size_t values_per_row_bytes = 128;
  opened->values_.emplace(static_cast<std::uint32_t>(opened->rows()),
                          [s = opened.get()](std::uint32_t row) { return s->row(row).payload; },
                          opened->payload_bytes_.size() + opened->rows() * values_per_row_bytes);
  opened->check_graph();
  opened->leave_on_disk(path);
  if (const auto locked = locks_segments ? opened->lock() : result<void>(); !locked)
    log_event(log_level::warn, "storage", "a segment can't be locked in memory; see ulimit -l", {{"file", path}, {"why", locked.error().message}});
  return opened;
}

void lock_segments_in_memory() { locks_segments = true; }

}  // namespace waggle
