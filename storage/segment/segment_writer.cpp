#include "storage/segment/segment_writer.hpp"

#include <cmath>
#include <filesystem>

#include "base/log.hpp"
#include "base/time_slice.hpp"
#include "storage/index/graph_build.hpp"
#include "storage/index/product_codes.hpp"
#include "storage/payload/stored_column.hpp"
#include "storage/segment/written_vectors.hpp"
#include "storage/vector_codec.hpp"
#include "storage/seal/guard.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/graph_checkpoint.hpp"
#include "storage/segment/link_reuse.hpp"
#include "storage/segment/segment.hpp"
#include "storage/segment/segment_trailer.hpp"
#include "storage/segment/space_rows.hpp"
#include "storage/segment/stored_index.hpp"

namespace waggle {
namespace {

template <class T>
std::string_view bytes_of(std::span<const T> values) {
  return {reinterpret_cast<const char*>(values.data()), values.size_bytes()};
}
template <class N>
std::string_view bytes_of(const N& value) requires std::is_arithmetic_v<N> {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

class writer {
 public:
  writer(const std::string& path, const segment_plan& plan, std::span<const picked_row> rows,
         const std::atomic<bool>& cancel)
      : file_(path), directory_(std::filesystem::path(path).parent_path()), plan_(plan), rows_(rows), cancel_(cancel) {
    file_.reserve(segment_header_bytes);
  }

  result<void> run() {
    const auto has_vector = [](const picked_row& r) { return !r.source->keys(r.number).vector.empty(); };
    const bool column = plan_.dimension != 0 && std::all_of(rows_.begin(), rows_.end(), has_vector);
    const auto spaces = rows_by_space(plan_, rows_, !column);
    write_keys();
    write_payloads();
    if (column) write_vectors();
    write_sparse();
    if (auto done = write_text(); !done) return done;
    segment_header header{plan_.key, plan_.measure, plan_.dimension, rows_.size(), plan_.range};
    header.extended = !column || !spaces.empty() || plan_.measure == metric::manhattan || plan_.paged_as;
    header.spaces = static_cast<std::uint32_t>(spaces.size());
    if (column && plan_.graph)
      if (auto done = write_graph(header, {"", default_layout(plan_.measure, plan_.dimension), *plan_.graph}, plan_.earlier, plan_.product_codes); !done) return done;
    end_container(header);
    const segment_outline first{header, table_, file_.size()};
    for (const auto& space : spaces)
      if (auto done = write_space(space); !done) return done;
    if (plan_.paged_as && !plan_.payload_indexes.empty()) store_payload_indexes(first.table, spaces);
    if (cancel_) return failure(ec::shutting_down);
    if (plan_.paged_as)
      if (auto done = write_trailer(first); !done) return done;
    for (const auto* source : plan_.sources) source->drop_pages();
    return file_.commit();
  }

  std::string take() { return file_.take(); }

 private:
  void end_container(const segment_header& header) {
    file_.overwrite(container_at_, encode_header(header, table_, file_.size() - container_at_));
  }

  void store_payload_indexes(const section_table& first, const std::vector<space_rows>& spaces) {
    row_fields current;
    const auto store = [&](std::span<const picked_row> rows) {
      const payload_of_row payload = [&](std::uint32_t i) {
        current = rows[i].source->partial_row(rows[i].number, row_parts::payload);
        return current.payload;
      };
      const auto bytes_max = column_bytes_allowed(first.find(section::payload_bytes)->size, rows.size());
      write_stored_columns(indexes_, plan_.payload_indexes, static_cast<std::uint32_t>(rows.size()), payload, bytes_max, cancel_);
    };
    store(rows_);
    for (const auto& space : spaces) store(rows_with(space.entries, [](const space_rows::entry& e) { return e.seq; }));
  }

  /// `items` ascend by `seq_of`.
  template <class Items, class Seq>
  std::vector<picked_row> rows_with(const Items& items, Seq seq_of) const {
    std::vector<picked_row> found;
    for (const auto& r : rows_)
      if (found.size() < items.size() && r.source->keys(r.number).seq.value == seq_of(items[found.size()])) found.push_back(r);
    return found;
  }

  result<void> write_trailer(segment_outline first) {
    // Opening a paged file does not read them.
    if (!all_finite_) return corrupt_segment("vectors", "holds a number that is not finite");
    first.header.has_trailer = true;
    file_.overwrite(0, encode_header(first.header, first.table, first.bytes));
    file_.align(segment_alignment);
    return append_trailer(file_, std::move(index_bytes_));
  }

  std::string_view vector_bytes(const row_source& source, std::span<const float> unread) {
    const auto values = source.read_floats(unread, floats_);
    if (plan_.paged_as) all_finite_ &= std::ranges::all_of(values, [](float x) { return std::isfinite(x); });
    return bytes_of(values);
  }

  result<void> write_space(const space_rows& rows) {
    using entry = space_rows::entry;
    const auto& layout = rows.space.layout;
    const auto each = [&](section kind, auto write) {
      write_section(kind, [&](auto&& out) {
        for (const entry& e : rows.entries) write(out, e);
      });
    };
    file_.align(segment_alignment);
    container_at_ = file_.size();
    table_ = {};
    file_.reserve(segment_header_bytes);
    std::string declaration;
    byte_writer w(declaration);
    vector_codec::write_space(w, rows.space);
    write_section(section::space, [&](auto&& out) { out(declaration); });
    each(section::seqs, [](auto&& out, const entry& e) { out(bytes_of(e.seq)); });
    const bool sparse = layout.kind == vector_kind::sparse;
    if (layout.kind != vector_kind::dense)
      write_section(sparse ? section::sparse_offsets : section::vector_offsets, [&](auto&& out) {
        std::uint64_t at = 0;
        out(bytes_of(at));
        for (const entry& e : rows.entries) out(bytes_of(at += e.values.size()));
      });
    if (sparse) each(section::sparse_indices, [](auto&& out, const entry& e) { out(bytes_of(e.indices)); });
    each(sparse ? section::sparse_values : section::vectors, [this](auto&& out, const entry& e) { out(vector_bytes(*e.source, e.values)); });
    if (layout.kind == vector_kind::dense && layout.measure == metric::cosine)
      each(section::inverse_norms, [this](auto&& out, const entry& e) { out(bytes_of(inverse_norm(e.source->read_floats(e.values, floats_)))); });
    const segment_header header{plan_.key, layout.measure, layout.dimension, rows.entries.size(), plan_.range, true};
    if (rows.has_graph)
      if (auto done = write_graph(header, rows.space, nullptr, rows.space.quantization == "pq"); !done) return done;
    end_container(header);
    return {};
  }

  /// One section: `fill` is called with a sink for its bytes.
  template <class Fill>
  void write_section(section kind, Fill&& fill) {
    file_.align(segment_alignment);
    section_entry entry{kind, 0, file_.size() - container_at_, 0};
    section_checksum crc;
    fill([&](std::string_view bytes) {
      constexpr std::size_t at_once = 256 * 1024;
      for (; !bytes.empty(); bytes.remove_prefix(std::min(at_once, bytes.size()))) {
        if (++pieces_ % pieces_between_slices == 0 || bytes.size() >= at_once) end_slice_if_over();
        crc.add(bytes.substr(0, at_once));
        file_.append(bytes.substr(0, at_once));
      }
    });
    entry.size = file_.size() - container_at_ - entry.offset;
    entry.crc = crc.value();
    table_.entries[table_.count++] = entry;
  }

  /// A section that has `bytes(row)` of each row.
  template <class Bytes>
  void write_each(section kind, Bytes&& bytes) {
    write_section(kind, [&](auto&& out) {
      for (const auto& r : rows_) out(bytes(r.source->keys(r.number)));
    });
  }

  /// rows + 1 offsets into what `size(row)` measures.
  template <class Size>
  void write_offsets(section kind, Size&& size) {
    write_section(kind, [&](auto&& out) {
      std::uint64_t at = 0;
      out(bytes_of(at));
      for (const auto& r : rows_) {
        at += size(r.source->keys(r.number));
        out(bytes_of(at));
      }
    });
  }

  void write_keys() {
    write_section(section::seqs, [&](auto&& out) {
      for (const auto& r : rows_) out(bytes_of(r.source->keys(r.number).seq.value));
    });
    write_offsets(section::id_offsets, [](const row_fields& r) { return r.id.size(); });
    write_each(section::id_bytes, [](const row_fields& r) { return r.id; });
    write_each(section::id_flags, [](const row_fields& r) {
      return r.integer_id ? std::string_view("\1", 1) : std::string_view("\0", 1);
    });
  }

  void write_payloads() {
    write_offsets(section::payload_offsets, [](const row_fields& r) { return r.payload.size(); });
    write_section(section::payload_bytes, [&](auto&& out) {
      for (const auto& r : rows_) out(r.source->partial_row(r.number, row_parts::payload).payload);
      out(std::string(segment_payload_padding, '\0'));
    });
  }

  void write_vectors() {
    write_section(section::vectors, [&](auto&& out) {
      for (const auto& r : rows_) out(vector_bytes(*r.source, r.source->keys(r.number).vector));
    });
    if (plan_.measure != metric::cosine) return;
    write_section(section::inverse_norms, [&](auto&& out) {
      for (const auto& r : rows_) out(bytes_of(r.source->keys(r.number).inverse_norm));
    });
  }

  void write_sparse() {
    bool any = false;
    for (const auto& r : rows_) any = any || !r.source->keys(r.number).sparse.empty();
    if (!any) return;
    write_offsets(section::sparse_offsets, [](const row_fields& r) { return r.sparse.indices.size(); });
    write_each(section::sparse_indices, [](const row_fields& r) { return bytes_of(r.sparse.indices); });
    write_each(section::sparse_values, [](const row_fields& r) { return bytes_of(r.sparse.values); });
  }

  result<void> write_text() {
    const auto postings = text_section(plan_, rows_, cancel_);
    if (cancel_) return failure(ec::shutting_down);
    if (postings.empty()) return {};
    write_section(section::text, [&](auto&& out) { out(postings); });
    if (!plan_.paged_as) return {};
    const auto view = postings_view::open(std::as_bytes(std::span(postings)));
    if (!view) return view.error();
    view->write_notes(indexes_);
    return {};
  }

  result<graph_data> build_with_checkpoints(const graph_checkpoint::subject& of, const earlier_graph* earlier) {
    if (auto same = earlier ? renumbered(*earlier, of.block.count) : std::nullopt) return std::move(*same);
    if (plan_.checkpoint_rows == 0) return build_graph(of.block, of.params, cancel_, earlier);
    graph_checkpoint checkpoint(directory_, of);
    const auto saved = checkpoint.load();
    if (const auto rows = saved ? saved->rows_in_block() : 0; rows > (earlier ? earlier->rows_in_block() : 0)) {
      earlier = &*saved;
      log_event(log_level::info, "shard", "a graph build continues from its checkpoint",
                {{"tenant", to_string(of.key.owner)}, {"collection", to_string(of.key.collection)}, {"rows", rows}});
    }
    // A failure costs only time after a restart.
    const auto save = [&checkpoint](const unfinished_graph& graph) { static_cast<void>(checkpoint.save(graph)); };
    return build_graph(of.block, of.params, cancel_, earlier, {plan_.checkpoint_rows, save});
  }

  result<void> write_graph(const segment_header& of, const vector_space& space, const earlier_graph* earlier, bool with_codes) {
    if (of.rows == 0) return {};
    for (const auto* source : plan_.sources) source->drop_pages();
    const auto opened = written_vectors::open(file_, container_at_, table_, of, plan_.paged_as.has_value());
    if (!opened) return opened.error();
    const auto& written = *opened;
    const auto& block = written->block();
    const auto seqs = written->seqs();
    const auto reused = plan_.reuse ? plan_.reuse->find(space, seqs, block) : std::nullopt;
    auto graph = build_with_checkpoints({plan_.key, space.name, space.hnsw, seqs, block}, reused ? &*reused : earlier);
    if (!graph) return graph.error();
    const auto parts = graph->sections();
    write_section(section::graph_header, [&](auto&& out) { out(bytes_of(parts.header)); });
    write_section(section::graph_level0, [&](auto&& out) { out(bytes_of(parts.level0)); });
    write_section(section::graph_upper_offsets, [&](auto&& out) { out(bytes_of(parts.upper_offsets)); });
    write_section(section::graph_upper, [&](auto&& out) { out(bytes_of(parts.upper)); });
    std::optional<std::string> codes;
    if (with_codes && of.measure != metric::manhattan) {
      auto encoded = product_codes::encode(block, cancel_);
      if (!encoded) return encoded.error();
      codes = std::move(*encoded);
      write_section(section::product_codes, [&](auto&& out) { out(*codes); });
    }
    if (plan_.paged_as) {
      const auto rows = rows_with(seqs, std::identity());
      const auto id_of = [&rows](std::uint32_t i) { return rows[i].source->keys(rows[i].number).id; };
      write_stored_index(indexes_, graph->view(), block, encoding_for(space, *plan_.paged_as, plan_.indexed), codes,
                         [&id_of](std::uint32_t a, std::uint32_t b) { return id_of(a) < id_of(b); });
    }
    return written->check();
  }

  durable_file file_;
  const std::string directory_;
  const segment_plan& plan_;
  std::span<const picked_row> rows_;
  const std::atomic<bool>& cancel_;
  std::uint64_t container_at_ = 0;
  section_table table_;  ///< of that container
  static constexpr std::size_t pieces_between_slices = 16;
  std::size_t pieces_ = 0;
  std::vector<float> floats_;  ///< of a row of a paged source
  bool all_finite_ = true;
  std::string index_bytes_;  ///< of the trailer
  byte_writer indexes_{index_bytes_};
};

}  // namespace

bool holds_files_in_memory(const std::string& directory) { return guard_of(directory).has_value(); }

result<void> write_segment(const std::string& path, const segment_plan& plan, std::span<const picked_row> rows,
                           const std::atomic<bool>& cancel) {
  return writer(path, plan, rows, cancel).run();
}

result<std::string> encode_segment(const segment_plan& plan, std::span<const picked_row> rows, const std::atomic<bool>& cancel) {
  writer in_memory({}, plan, rows, cancel);
  if (auto done = in_memory.run(); !done) return done.error();
  return in_memory.take();
}

}  // namespace waggle
