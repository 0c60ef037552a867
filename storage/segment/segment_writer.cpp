#include "storage/segment/segment_writer.hpp"

#include <filesystem>

#include "base/log.hpp"
#include "base/time_slice.hpp"
#include "storage/index/graph_build.hpp"
#include "storage/index/product_codes.hpp"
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
    file_.append(std::string(segment_header_bytes, '\0'));
  }

  result<void> run() {
    const auto has_vector = [](const picked_row& r) { return !r.source->keys(r.number).vector.empty(); };
    const bool column = plan_.dimension != 0 && std::all_of(rows_.begin(), rows_.end(), has_vector);
    const auto spaces = rows_by_space(plan_, rows_, !column);
    write_keys();
    write_payloads();
    if (column) write_vectors();
    write_sparse();
    write_text();
    segment_header header{plan_.key, plan_.measure, plan_.dimension, rows_.size(), plan_.range};
    header.extended = !column || !spaces.empty() || plan_.measure == metric::manhattan || plan_.paged_as;
    header.spaces = static_cast<std::uint32_t>(spaces.size());
    if (column && plan_.graph)
      if (auto done = write_graph(header, {"", default_layout(plan_.measure, plan_.dimension), *plan_.graph}, plan_.earlier, plan_.product_codes); !done) return done;
    end_container(header);
    const segment_outline first{header, table_, file_.size()};
    for (const auto& space : spaces)
      if (auto done = write_space(space); !done) return done;
    if (cancel_) return failure(ec::shutting_down);
    if (plan_.paged_as)
      if (auto done = write_trailer(first); !done) return done;
    for (const auto* source : plan_.sources) source->drop_pages();
    return file_.commit();
  }

 private:
  void end_container(const segment_header& header) {
    file_.overwrite(container_at_, encode_header(header, table_, file_.size() - container_at_));
  }

  /// What has been written is a file of version 2. Opening that verifies it, and computes what the trailer stores.
  result<std::string> compute_indexes() {
    if (!has_index_) return std::string();
    if (auto done = file_.flush(); !done) return done.error();
    const auto opened = open_segment(file_.temp_path(), plan_.key, plan_.measure, plan_.dimension, *plan_.paged_as, plan_.indexed);
    if (!opened) return opened.error();
    auto indexes = encode_stored_indexes(**opened);
    if (auto sound = (*opened)->mapping().check(); !sound) return sound.error();
    return indexes;
  }

  result<void> write_trailer(segment_outline first) {
    auto indexes = compute_indexes();
    if (!indexes) return indexes.error();
    first.header.has_trailer = true;
    file_.overwrite(0, encode_header(first.header, first.table, first.bytes));
    file_.align(segment_alignment);
    if (auto done = file_.flush(); !done) return done;
    const auto written = mapped_file::open(file_.temp_path());
    if (!written) return written.error();
    file_.append(encode_trailer(std::move(*indexes), written->bytes()));
    return written->check();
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
    file_.append(std::string(segment_header_bytes, '\0'));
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
    each(sparse ? section::sparse_values : section::vectors, [this](auto&& out, const entry& e) { out(bytes_of(e.source->read_floats(e.values, floats_))); });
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
      for (const auto& r : rows_) out(bytes_of(r.source->read_floats(r.source->keys(r.number).vector, floats_)));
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

  void write_text() {
    const auto postings = text_section(plan_, rows_, cancel_);
    has_index_ = !postings.empty();
    if (!postings.empty()) write_section(section::text, [&](auto&& out) { out(postings); });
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

  /// Builds over the vectors where they already lie in the file, so that a large merge needs no second copy in memory.
  result<void> write_graph(const segment_header& of, const vector_space& space, const earlier_graph* earlier, bool with_codes) {
    if (of.rows == 0) return {};
    has_index_ = true;
    if (auto done = file_.flush(); !done) return done;
    for (const auto* source : plan_.sources) source->drop_pages();
    auto written = mapped_file::open(file_.temp_path());
    if (!written) return written.error();
    const auto at = [&](section kind) -> const float* {
      const auto* entry = table_.find(kind);
      return entry ? reinterpret_cast<const float*>(written->bytes().data() + container_at_ + entry->offset) : nullptr;
    };
    vector_block block;
    block.data = at(section::vectors);
    block.inverse_norms = at(section::inverse_norms);
    block.count = of.rows;
    block.dimension = of.dimension;
    block.measure = of.measure;
    const std::span seqs(reinterpret_cast<const std::uint64_t*>(at(section::seqs)), block.count);
    const auto reused = plan_.reuse ? plan_.reuse->find(space, seqs, block) : std::nullopt;
    auto graph = build_with_checkpoints({plan_.key, space.name, space.hnsw, seqs, block}, reused ? &*reused : earlier);
    if (!graph) return graph.error();
    const auto parts = graph->sections();
    write_section(section::graph_header, [&](auto&& out) { out(bytes_of(parts.header)); });
    write_section(section::graph_level0, [&](auto&& out) { out(bytes_of(parts.level0)); });
    write_section(section::graph_upper_offsets, [&](auto&& out) { out(bytes_of(parts.upper_offsets)); });
    write_section(section::graph_upper, [&](auto&& out) { out(bytes_of(parts.upper)); });
    if (!with_codes || of.measure == metric::manhattan) return written->check();
    const auto codes = product_codes::encode(block, cancel_);
    if (!codes) return codes.error();
    write_section(section::product_codes, [&](auto&& out) { out(*codes); });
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
  bool has_index_ = false;
};

}  // namespace

bool holds_files_in_memory(const std::string& directory) { return guard_of(directory).has_value(); }

result<void> write_segment(const std::string& path, const segment_plan& plan, std::span<const picked_row> rows,
                           const std::atomic<bool>& cancel) {
  return writer(path, plan, rows, cancel).run();
}

}  // namespace waggle
