#include "storage/segment/segment.hpp"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cmath>

#include "base/limits.hpp"
#include "base/log.hpp"
#include "base/time_slice.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/index/coded_bounds.hpp"
#include "storage/index/product_codes.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/payload/stored_column.hpp"
#include "storage/segment/graph_codes.hpp"
#include "storage/segment/index_file.hpp"
#include "storage/segment/inherited_file.hpp"
#include "storage/segment/paged_sections.hpp"
#include "storage/segment/row_checksums.hpp"
#include "storage/segment/segment_file.hpp"
#include "storage/segment/segment_reads.hpp"
#include "storage/vector_codec.hpp"
#include "storage/segment/searched_text.hpp"
#include "storage/text/word_lists.hpp"

namespace waggle {
namespace {
std::atomic<bool> locks_segments{false};

/// Item `i` of `all`. Offsets that leave it mark the file as damaged, and give an empty item.
template <class View>
View item_at(const mapped_file& file, View all, std::span<const std::uint64_t> offsets, std::size_t i, std::size_t padding = 0) {
  const auto first = offsets[i], end = offsets[i + 1];
  if (first <= end && end <= all.size() - padding) [[likely]] return View(all.data() + first, end - first);
  file.guard().mark_damaged();
  return View(all.data(), std::size_t{0});
}
}

static_assert(std::endian::native == std::endian::little, "sections are read in place");

/// Binds a segment's members to the sections of its file and proves what its readers rely on.
class segment_checker {
 public:
  segment_checker(segment& s, byte_reader& stored_indexes) : s_(s), stored_indexes_(stored_indexes), layout_(s.layout_), rows_(s.layout_.header.rows) {}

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

  result<void> check_finite(section kind, std::span<const float> values) const {
    if (s_.paged_ && kind == section::vectors) return {};  // the writer has checked them
    constexpr std::size_t at_once = 1 << 18, block = 256;
    std::atomic<bool> finite{true};
    parallel_for(values.size(), at_once, [&](std::size_t, std::size_t first, std::size_t end) {
      end_slice_if_over();
      unsigned bad = 0;  // no branch and a fixed count, so the loop is vectorised
      for (; first + block <= end; first += block)
        for (std::size_t i = 0; i < block; ++i) bad |= !std::isfinite(values.data()[first + i]);
      for (; first < end; ++first) bad |= !std::isfinite(values[first]);
      if (bad != 0) finite = false;
    });
    if (!finite) return corrupt_segment(name_of(kind), "holds a number that is not finite");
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

  /// Each of a space's rows is one of the file's.
  result<void> bind_rows_of_space() {
    const auto all = s_.whole_->seqs();
    s_.rows_in_whole_.reserve(rows_);
    auto at = all.begin();
    for (const auto seq : s_.seqs_) {
      while (at != all.end() && *at < seq) ++at;
      if (at == all.end() || *at != seq) return corrupt_segment("seqs", "of a space name a row that is not there");
      s_.rows_in_whole_.push_back(static_cast<std::uint32_t>(at - all.begin()));
    }
    const auto& layout = s_.space_.layout;
    const bool has_graph = layout_.find(section::graph_header).has_value();
    if (layout.dimension != layout_.header.dimension || layout.measure != layout_.header.measure || layout_.find(section::text) ||
        (layout.kind == vector_kind::sparse) != layout_.find(section::sparse_offsets).has_value() || (has_graph && layout.kind != vector_kind::dense))
      return corrupt_segment("space", "differs from its container");
    return {};
  }

  result<void> bind_multivectors() {
    auto floats = array<float>(section::vectors, s_.floats().size() / sizeof(float));
    if (!floats) return floats.error();
    if (auto done = check_finite(section::vectors, *floats); !done) return done;
    if (auto done = bind_offsets(section::vector_offsets, floats->size(), s_.vector_offsets_); !done) return done;
    s_.multivectors_ = *floats;
    for (std::size_t i = 0; i < rows_; ++i)
      if (!vector_codec::is_well_formed(s_.vector_at(i))) return corrupt_segment("vector_offsets", "do not fit the dimension");
    return {};
  }

  result<void> bind_rows() {
    if (auto done = bind_seqs(); !done) return done;
    if (s_.whole_) return bind_rows_of_space();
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
    s_.vectors_.count = rows_;
    if (s_.whole_ && s_.space_.layout.kind == vector_kind::multi) return bind_multivectors();
    if (s_.whole_ ? h.dimension == 0 : h.extended && (h.dimension == 0 || !layout_.find(section::vectors)))
      return layout_.find(section::graph_header) ? corrupt_segment("graph", "has no vectors") : result<void>();
    auto floats = array<float>(section::vectors, rows_ * h.dimension);
    if (!floats) return floats.error();
    if (auto done = check_finite(section::vectors, *floats); !done) return done;
    s_.vectors_.data = floats->data();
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
      const auto row = s_.sparse_at(i).indices;
      if (std::adjacent_find(row.begin(), row.end(), std::greater_equal<>()) != row.end())
        return corrupt_segment("sparse_indices", "do not ascend within a row");
    }
    s_.sparse_.emplace(s_.sparse_offsets_, s_.sparse_indices_, s_.sparse_values_);
    return {};
  }

  result<void> bind_text() {
    const auto bytes = layout_.find(section::text);
    if (!bytes) return {};
    auto view = s_.paged_ ? postings_view::open_paged(*bytes, *s_.paged_, stored_indexes_) : postings_view::open(std::as_bytes(std::span(*bytes)));
    if (!view) return corrupt_segment("text", view.error().log_text);
    if (view->rows() > rows_) return corrupt_segment("text", "speaks of rows that are not there");
    s_.text_ = std::move(*view);
    if (!s_.text_->words()) s_.text_->set_words(read_words());
    return {};
  }

  /// Of a file that was written before they were kept.
  word_lists::ptr read_words() const {
    return word_lists::later(s_.text_->rows(), [s = &s_](std::uint32_t row) -> std::optional<std::string> {
      return searched_text(s->partial_row(row, row_parts::payload).payload, s->text_->analysis());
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
    auto view = graph_view::from_sections({parts[0], parts[1], parts[2], parts[3]}, rows_, !s_.paged_);
    if (!view) return corrupt_segment("graph", view.error().log_text);
    s_.graph_ = *view;
    return s_.paged_ ? result<void>() : bind_codes();
  }

  result<void> bind_codes() {
    auto& v = s_.vectors_;
    if (v.measure == metric::manhattan) return {};
    const auto stored = layout_.find(section::product_codes);
    if (stored && !product_codes::fits(*stored, v)) return corrupt_segment("product_codes", "has a wrong size");
    auto chosen = choose_codes(v, *s_.graph_, s_.vectors_as_, stored);
    s_.vectors_as_ = chosen.vectors_as;
    s_.codes_ = std::move(chosen.codes);
    v.codes = s_.codes_.get();
    return {};
  }

  segment& s_;
  byte_reader& stored_indexes_;
  const segment_layout& layout_;
  const std::uint64_t rows_;
};

void segment::check_graph(const saved_graph* saved) {
  if (!graph_) return;
  auto duplicates = saved ? saved->duplicates : duplicate_rows(vectors_);
  duplicates.sort_groups([this](std::uint32_t a, std::uint32_t b) { return row(a).id < row(b).id; });
  probed_ = !saved || saved->code_bytes != (codes_ ? codes_->bytes() : 0);
  checked_ = probed_ ? std::make_shared<const checked_graph>(*graph_, vectors_, std::move(duplicates))
                     : std::make_shared<const checked_graph>(*graph_, vectors_, std::move(duplicates), saved->calibration);
}

void segment::encode_bounds(const std::string& path) {
  constexpr std::size_t rows_min = 256;  // a scan reads so many floats before it has a bound
  const auto& v = vectors_;
  if (graph_ || cold_ || v.count <= rows_min || v.measure == metric::manhattan || !coded_bounds::suits(v.dimension)) return;
  if (path.ends_with(segment_ending({0, 0, 0}))) return;  // a spill file is there to free the heap
  auto bounds = std::make_shared<coded_bounds>(v.count, v.dimension);
  std::vector<float> buffer;
  for (std::size_t i = 0; i < v.count; ++i) bounds->set(i, read_floats({v.row(i), v.dimension}, buffer).data(), v.inverse_norms ? v.inverse_norms[i] : 1.0f);
  bounds_ = std::move(bounds);
}

void segment::leave_on_disk(const std::string& path) {
  // Without codes each search looks at too many floats to read them all.
  if (vectors_as_ == encoding::none || !file_->shows_file() || !codes_) return;
  vectors_.reader = &stored_.emplace(path, file_->bytes().data(), static_cast<std::size_t>(layout_.container.data() - file_->bytes().data()));
  if (!locks_segments) graph_->packed = &packed_.emplace(*graph_);
  let_go();
}

result<void> segment::lock() const {
  const auto all = layout_.container;
  if (!stored_) return file_->lock(all);
  if (auto before = file_->lock({all.data(), floats().data()}); !before) return before;
  return file_->lock({floats().end(), all.end()});
}

void segment::let_go() const {
  if (stored_) file_->release(floats());
  if (packed_ && !paged_) file_->release(links());
  for (const auto& one : spaces_) one->let_go();
}

std::optional<std::size_t> segment::find(seq_no seq) const {
  const auto at = std::lower_bound(seqs_.begin(), seqs_.end(), seq.value);
  return at != seqs_.end() && *at == seq.value ? std::optional<std::size_t>(at - seqs_.begin()) : std::nullopt;
}

sparse_view segment::sparse_at(std::size_t i) const {
  const auto indices = item_at(*file_, sparse_indices_, sparse_offsets_, i);
  return {indices, sparse_values_.subspan(static_cast<std::size_t>(indices.data() - sparse_indices_.data()), indices.size())};
}

vector_view segment::vector_at(std::size_t i) const {
  vector_view v{space_.name, space_.layout, {}, {}};
  if (v.layout.kind == vector_kind::dense) v.values = {vectors_.row(i), vectors_.dimension};
  if (vectors_.inverse_norms) v.inverse_norm = &vectors_.inverse_norms[i];
  if (v.layout.kind == vector_kind::multi) {
    v.values = item_at(*file_, multivectors_, vector_offsets_, i);
    // While the file is being opened, the checker has to see what it says.
    if (values_ && (v.values.empty() || v.values.size() % v.layout.dimension != 0)) {
      file_->guard().mark_damaged();
      v.values = multivectors_.first(v.layout.dimension);
    }
  }
  if (v.layout.kind == vector_kind::sparse) {
    const auto sparse = sparse_at(i);
    v.values = sparse.values, v.indices = sparse.indices;
  }
  return v;
}

std::optional<vector_view> segment::find_named(seq_no row, std::string_view name) const {
  for (const auto& one : spaces_)
    if (one.get() != default_space_ && one->space_.name == name)
      if (const auto at = one->find(row)) return one->vector_at(*at);
  return std::nullopt;
}

std::vector<vector_view> segment::all_named(seq_no row) const {
  std::vector<vector_view> all;
  for (const auto& one : spaces_)
    if (const auto at = one.get() != default_space_ ? one->find(row) : std::nullopt) all.push_back(one->vector_at(*at));
  return all;
}

row_fields segment::unread_row(std::size_t i) const {
  if (whole_) return whole_->unread_row(rows_in_whole_[i]);
  row_fields fields;
  fields.seq = seq_no(seqs_[i]);
  fields.id = item_at(*file_, id_bytes_, id_offsets_, i);
  fields.integer_id = id_flags_[i] != 0;
  fields.payload = item_at(*file_, payload_bytes_, payload_offsets_, i, segment_payload_padding);
  fields.vector = {vectors_.row(i), vectors_.dimension};
  if (vectors_.inverse_norms) fields.inverse_norm = vectors_.inverse_norms[i];
  if (!sparse_offsets_.empty()) fields.sparse = sparse_at(i);
  if (!layout_.header.extended) return fields;
  if (const auto at = default_space_ ? default_space_->find(fields.seq) : std::nullopt) {
    const auto& block = default_space_->vectors_;
    fields.vector = {block.row(*at), block.dimension};
    if (block.inverse_norms) fields.inverse_norm = block.inverse_norms[*at];
  }
  fields.vectors = {!fields.vector.empty(), this, fields.seq};
  return fields;
}

std::uint64_t segment::row_bytes() const {
  return id_bytes_.size() + payload_bytes_.size() - segment_payload_padding + floats().size() + sparse_indices_.size_bytes() + sparse_values_.size_bytes();
}

std::uint64_t segment::evictable_bytes() const {
  if (!file_->shows_file() || locks_segments || paged_) return 0;
  auto bytes = layout_.container.size() - (stored_ ? floats().size() : 0) - (packed_ ? links().size() : 0);
  for (const auto& one : spaces_) bytes += one->evictable_bytes();
  return bytes;
}

segment_bytes segment::bytes() const {
  segment_bytes out;
  out.vectors = stored_ || paged_ ? 0 : floats().size();
  out.payload = paged_ ? 0 : payload_bytes_.size();
  out.index = paged_ ? paged_bytes() : layout_.container.size() - floats().size() - out.payload - (packed_ ? links().size() : 0) + checksums_->bytes();
  out.index += (codes_ ? codes_->bytes() : 0) + values_->bytes() +
              (text_ ? text_->notes_bytes() : 0) + (sparse_ ? sparse_->bytes() : 0);
  if (checked_) out.index += checked_->duplicates().bytes();
  if (bounds_) out.index += rows() * bounds_->row_bytes();
  if (packed_) out.index += packed_->bytes();
  out.index += rows_in_whole_.size() * sizeof(std::uint32_t);
  for (const auto& one : spaces_) {
    const auto more = one->bytes();
    out.vectors += more.vectors;
    out.index += more.index;
  }
  return out;
}

encoding encoding_for(const vector_space& stored, encoding of_default, std::span<const vector_space> declared) {
  if (is_default_space(stored.name, stored.layout)) return of_default;
  for (const auto& one : declared)
    if (one.name == stored.name && one.layout == stored.layout) return encoding_of(one.quantization).value_or(encoding::none);
  return encoding::none;
}

result<void> segment::load(const std::string& path, byte_reader& stored_indexes, const saved_container* saved) {
  cold_ = paged_ && saved;
  if (auto sound = segment_checker(*this, stored_indexes).run(); !sound) return sound;
  if (!paged_) checksums_ = std::make_shared<const row_checksums>(*this, layout_, whole_, rows_in_whole_);
  const auto payload_of = [this](std::uint32_t number) { return indexed_payload(number); };
  const auto id_of = [this](std::uint32_t number) { return unread_row(number).id; };
  values_.emplace(static_cast<std::uint32_t>(rows()), payload_of, column_bytes_allowed(payload_bytes(), rows()), id_of);
  encode_bounds(path);
  if (saved) values_->adopt_saved(saved->columns);
  if (paged_ && vectors_.data) vectors_.reader = paged_.get();
  if (cold_ && saved->graph) take_saved_graph(*saved->graph);
  if (paged_) return cold_ ? result<void>() : take_stored_index(stored_indexes);
  check_graph(saved && saved->graph ? &*saved->graph : nullptr);
  leave_on_disk(path);
  if (const auto locked = locks_segments && !is_packed() ? lock() : result<void>(); !locked)
    log_event(log_level::warn, "storage", "a segment can't be locked in memory; see ulimit -l", {{"file", path}, {"why", locked.error().message}});
  return {};
}

result<std::shared_ptr<segment>> open_segment(const std::string& path, const shard_key& expected, metric measure,
                                              std::uint32_t dimension, encoding vectors_as, std::span<const vector_space> declared,
                                              const std::shared_ptr<block_cache>& blocks) {
  const auto file = open_segment_file(path, blocks);
  if (!file) return file.error();
  return open_segment(*file, expected, measure, dimension, vectors_as, declared);
}

result<std::shared_ptr<segment>> open_segment(const segment_file& file, const shard_key& expected, metric measure, std::uint32_t dimension,
                                              encoding vectors_as, std::span<const vector_space> declared) {
  const auto& path = file.mapping->path();
  const auto& h = file.containers.front().header;
  if (h.key != header_key_of(path, expected)) return corrupt_segment("header", "belongs to another tenant, collection or shard");
  if (h.measure != measure) return corrupt_segment("header", "has another metric");
  if (h.dimension != dimension) return corrupt_segment("header", "has another dimension");
  const auto& mapping = file.mapping;
  byte_reader indexes(file.stored_indexes);
  std::shared_ptr<segment> opened(new segment(mapping, file.paged, file.containers.front(), vectors_as));
  const auto* saved = file.saved ? file.saved->containers.data() : nullptr;
  if (auto loaded = opened->load(path, indexes, saved); !loaded) return loaded.error();
  for (const auto& part : std::span(file.containers).subspan(1)) {
    byte_reader r(part.find(section::space).value_or(std::string_view()));
    auto space = vector_codec::read_space(r);
    const bool is_default = is_default_space(space.name, space.layout);
    if (!r.done() || (is_default && (opened->has_default_column() || space.layout != default_layout(measure, dimension))))
      return corrupt_segment("space", "is malformed");
    std::unique_ptr<segment> one(new segment(mapping, file.paged, part, encoding_for(space, vectors_as, declared)));
    one->whole_ = opened.get();
    one->space_ = std::move(space);
    if (auto loaded = one->load(path, indexes, saved ? ++saved : nullptr); !loaded) return loaded.error();
    if (is_default) opened->default_space_ = one.get();
    opened->spaces_.push_back(std::move(one));
  }
  if (indexes.left() != 0) {
    opened->values_->adopt(read_stored_columns(indexes));
    for (const auto& space : opened->spaces_) space->values_->adopt(read_stored_columns(indexes));
  }
  if (!indexes.done()) return corrupt_segment("trailer", "has other indexes than the file has containers");
  opened->identity_ = file.identity;
  const auto was_probed = [](const auto& part) { return part->probed_; };
  if (saved && !was_probed(opened) && std::ranges::none_of(opened->spaces_, was_probed)) opened->saved_indexes_ = file.saved->declared;
  mapping->guard().set_tag(segment_reads::tag_of(expected.owner, expected.collection));
  if (auto sound = mapping->check(); !sound) return sound.error();
  return opened;
}

void lock_segments_in_memory() { locks_segments = true; }

}  // namespace waggle
