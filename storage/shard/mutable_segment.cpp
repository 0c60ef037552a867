#include "storage/shard/mutable_segment.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/segment/searched_text.hpp"
#include "storage/text/document_indexing.hpp"

namespace waggle {
namespace {
// Large enough to scan well, small enough that a shard with one point stays cheap at any dimension.
constexpr std::size_t chunk_rows_max = 128;
constexpr std::size_t chunk_rows_min = 8;
constexpr std::size_t chunk_vector_bytes = 64 * 1024;
// Each space parses the payloads again, and there may be 256. The writer leaves further ones to their first reader.
constexpr std::size_t spaces_indexed_by_writer = 4;

std::size_t rows_per_chunk(std::size_t dimension, std::size_t rows_max) {
  const auto fitting = chunk_vector_bytes / (std::max<std::size_t>(dimension, 1) * sizeof(float));
  return std::min(std::clamp(fitting, chunk_rows_min, chunk_rows_max), rows_max);
}
}  // namespace

struct mutable_segment::chunk {
  struct entry {
    std::string_view id;
    std::string_view payload;
    bool integer_id = false;
    std::uint32_t row_in_whole = 0;  ///< in a space
    sparse_vector sparse;            ///< in a space of multivectors, only its values
    document_terms terms;
  };
  chunk(std::size_t rows, std::size_t dimension, bool norms)
      : vectors(static_cast<float*>(::operator new[](rows* dimension * sizeof(float), alignment))),
        inverse_norms(norms ? rows : 0),
        seqs(std::make_unique_for_overwrite<std::uint64_t[]>(rows)),
        deleted_at(std::make_unique<std::atomic<std::uint64_t>[]>(rows)),
        entries(std::make_unique<entry[]>(rows)) {}

  static constexpr std::align_val_t alignment{64};
  struct aligned_delete {
    void operator()(float* floats) const { ::operator delete[](floats, alignment); }
  };
  std::unique_ptr<float[], aligned_delete> vectors;
  std::vector<float> inverse_norms;
  std::unique_ptr<std::uint64_t[]> seqs;
  std::unique_ptr<std::atomic<std::uint64_t>[]> deleted_at;
  std::unique_ptr<entry[]> entries;
};

mutable_segment::mutable_segment(metric measure, std::size_t dimension, std::size_t rows_max, bool default_column, text_analysis analysis)
    : measure_(default_column && dimension != 0 ? measure : metric::dot),
      dimension_(default_column ? dimension : 0),
      rows_max_(std::max<std::size_t>(1, rows_max)),
      chunk_rows_(rows_per_chunk(dimension_, rows_max_)),
      chunks_((rows_max_ + chunk_rows_ - 1) / chunk_rows_),
      layout_(default_layout(measure, dimension)),
      analysis_(std::move(analysis)),
      values_(0, [this](std::uint32_t number) { return row(number).payload; }, 0, [this](std::uint32_t number) { return row(number).id; }) {}

mutable_segment::~mutable_segment() = default;

mutable_segment::chunk& mutable_segment::begin_row(seq_no seq, std::span<const float> vector) {
  assert(!full() && vector.size() == dimension_);
  const auto number = rows();
  auto& slot = chunks_[number / chunk_rows_];
  if (!slot) {
    slot = std::make_unique<chunk>(chunk_rows_, dimension_, measure_ == metric::cosine);
    if (dimension_ != 0 && measure_ != metric::manhattan && coded_bounds::suits(dimension_)) {
      lists_.bounds.resize(chunks_.size());  // once: readers look at those they know meanwhile
      lists_.bounds[number / chunk_rows_] = std::make_unique<coded_bounds>(chunk_rows_, dimension_);
    }
  }
  chunk& c = *slot;
  const auto i = number % chunk_rows_;
  std::copy(vector.begin(), vector.end(), c.vectors.get() + i * dimension_);
  if (measure_ == metric::cosine) c.inverse_norms[i] = inverse_norm(vector);
  if (!lists_.bounds.empty()) {
    auto& bounds = *lists_.bounds[number / chunk_rows_];
    bounds.set(i, c.vectors.get() + i * dimension_, measure_ == metric::cosine ? c.inverse_norms[i] : 1.0f);
    bytes_.index += bounds.row_bytes();
  }
  c.seqs[i] = seq.value;
  return c;
}

void mutable_segment::append_to_space(seq_no seq, std::size_t number, named_vector&& v) {
  const bool dense = v.layout.kind == vector_kind::dense;
  auto at = std::find_if(spaces_.begin(), spaces_.end(), [&v](const auto& one) { return one->name_ == v.name && one->layout_ == v.layout; });
  if (at == spaces_.end()) {
    auto made = std::make_unique<mutable_segment>(v.layout.measure, v.layout.dimension, rows_max_, dense);
    made->whole_ = this;
    made->name_ = v.name;
    made->layout_ = v.layout;
    (spaces_.empty() ? next_ : spaces_.back()->next_).store(made.get(), std::memory_order_release);
    at = spaces_.insert(at, std::move(made));
  }
  auto& space = **at;
  const auto own = space.rows();
  auto& e = space.begin_row(seq, dense ? std::span<const float>(v.values) : std::span<const float>()).entries[own % space.chunk_rows_];
  e.row_in_whole = static_cast<std::uint32_t>(number);
  space.bytes_.vectors += v.values.size() * sizeof(float);
  space.bytes_.index += sizeof(chunk::entry) + 2 * sizeof(std::uint64_t) + v.indices.size() * sizeof(std::uint32_t);
  for (std::size_t n = 0; n < v.indices.size(); ++n) space.lists_.sparse.add(v.indices[n], static_cast<std::uint32_t>(own), v.values[n]);
  if (!dense) e.sparse = {std::move(v.indices), std::move(v.values)};
  space.rows_.store(own + 1, std::memory_order_release);
}

std::vector<row_run::space_run> mutable_segment::spaces() const {
  std::vector<space_run> all;
  for (const auto& one : spaces_) all.push_back({one->name_, one->layout_, one.get(), one->rows()});
  return all;
}

std::optional<vector_view> mutable_segment::vector_of(seq_no row) const {
  const auto number = find(row, rows());
  if (!number) return std::nullopt;
  const chunk& c = chunk_for(*number);
  const auto i = *number % chunk_rows_;
  if (dimension_ != 0) return vector_view{name_, layout_, {c.vectors.get() + i * dimension_, dimension_}, {}, c.inverse_norms.empty() ? nullptr : &c.inverse_norms[i]};
  return vector_view{name_, layout_, c.entries[i].sparse.values, c.entries[i].sparse.indices};
}

std::optional<vector_view> mutable_segment::find_named(seq_no row, std::string_view name) const {
  for (const auto* space = next(); space; space = space->next())
    if (space->name_ == name && !is_default_space(space->name_, space->layout_))
      if (auto found = space->vector_of(row)) return found;
  return std::nullopt;
}

std::vector<vector_view> mutable_segment::all_named(seq_no row) const {
  std::vector<vector_view> all;
  for (const auto* space = next(); space; space = space->next())
    if (const auto found = is_default_space(space->name_, space->layout_) ? std::nullopt : space->vector_of(row)) all.push_back(*found);
  return all;
}

void mutable_segment::append(waggle::row&& r, std::span<const declared_index> indexes) {
  const auto number = static_cast<std::uint32_t>(rows());
  if (!has_default_column() && !r.data.vector.empty()) append_to_space(r.seq, number, {"", layout_, std::exchange(r.data.vector, {}), {}});
  for (auto& v : r.data.named) append_to_space(r.seq, number, std::move(v));
  chunk& c = begin_row(r.seq, r.data.vector);
  const auto i = number % chunk_rows_;
  auto& e = c.entries[i];
  e.id = texts_.store(r.data.id.str());
  e.integer_id = r.data.id.integer();
  e.payload = texts_.store(r.data.payload, segment_payload_padding);
  e.sparse = std::move(r.data.sparse);
  if (const auto content = searched_text(e.payload, analysis_)) e.terms = index_document(*content, analysis_, number, lists_.words, lists_.as_written);
  for (std::size_t n = 0; n < e.sparse.indices.size(); ++n)
    lists_.sparse.add(e.sparse.indices[n], number, e.sparse.values[n]);

  bytes_.vectors += dimension_ * sizeof(float);
  bytes_.payload += e.payload.size();
  bytes_.index += sizeof(chunk::entry) + 2 * sizeof(std::uint64_t) + e.id.size() + sizeof(float) +
                  segment_payload_padding + e.sparse.indices.size() * (sizeof(std::uint32_t) + sizeof(float)) +
                  e.terms.terms.size() * sizeof(term_frequency);
  rows_.store(number + 1, std::memory_order_release);
  values_.append(e.payload.size(), indexes);
  for (std::size_t position = 0; const auto& space : spaces_) {
    if (position++ == spaces_indexed_by_writer) indexes = {};
    const auto last = space->rows() - 1;
    if (space->chunk_for(last).seqs[last % space->chunk_rows_] == r.seq.value) space->values_.append(e.payload.size(), indexes);
  }
}

std::size_t mutable_segment::shared_index_bytes() const {
  std::size_t bytes = 0;
  for (const auto* run = this; run; run = run->next()) bytes += run->values_.bytes() + run->lists_.by_id.bytes();
  return bytes;
}

row_fields mutable_segment::row(std::size_t number) const {
  const chunk& c = chunk_for(number);
  const auto i = number % chunk_rows_;
  const auto& e = c.entries[i];
  if (whole_) return whole_->row(e.row_in_whole);
  row_fields fields;
  fields.seq = seq_no(c.seqs[i]);
  fields.id = e.id;
  fields.integer_id = e.integer_id;
  fields.payload = e.payload;
  fields.vector = {c.vectors.get() + i * dimension_, dimension_};
  if (measure_ == metric::cosine) fields.inverse_norm = c.inverse_norms[i];
  fields.sparse = {e.sparse.indices, e.sparse.values};
  for (const auto* space = has_default_column() ? nullptr : next(); space; space = space->next()) {
    const auto at = is_default_space(space->name_, space->layout_) ? space->find(fields.seq, space->rows()) : std::nullopt;
    if (!at) continue;
    const auto s = space->stretch_at(*at);
    fields.vector = {s.block.row(*at - s.first), s.block.dimension};
    if (s.block.inverse_norms) fields.inverse_norm = s.block.inverse_norms[*at - s.first];
  }
  fields.vectors = {!fields.vector.empty(), next() ? static_cast<const named_vector_source*>(this) : nullptr, fields.seq};
  return fields;
}

const document_terms* mutable_segment::terms(std::size_t number) const {
  return &chunk_for(number).entries[number % chunk_rows_].terms;
}

row_run::stretch mutable_segment::stretch_at(std::size_t row) const {
  const chunk& c = chunk_for(row);
  vector_block block;
  block.data = c.vectors.get();
  block.count = chunk_rows_;
  block.dimension = dimension_;
  block.inverse_norms = measure_ == metric::cosine ? c.inverse_norms.data() : nullptr;
  block.measure = measure_;
  return {row - row % chunk_rows_, block, c.seqs.get(), c.deleted_at.get()};
}

run_bytes mutable_segment::bytes() const {
  auto bytes = bytes_;
  bytes.index += lists_.bytes();
  for (const auto& space : spaces_) bytes += space->bytes();
  return bytes;
}

std::uint32_t mutable_segment::text_length(std::size_t row) const { return terms(row)->length; }

void mutable_segment::store_deleted(std::size_t row, std::uint64_t at) {
  chunk_for(row).deleted_at[row % chunk_rows_].store(at, std::memory_order_relaxed);
  const seq_no seq(chunk_for(row).seqs[row % chunk_rows_]);
  for (const auto& space : spaces_)
    if (const auto number = space->find(seq, space->rows())) space->mark_deleted(*number, at);
}

}  // namespace waggle
