#include "storage/segment/paged_copy.hpp"

#include <utility>
#include <vector>

#include "base/time_slice.hpp"
#include "storage/payload/stored_column.hpp"
#include "storage/segment/segment_trailer.hpp"
#include "storage/segment/stored_index.hpp"

namespace waggle {
namespace {

std::string indexes_of(const segment& whole, std::span<const declared_index> payload_indexes,
                       const std::atomic<bool>& cancel) {
  std::vector<const segment*> containers{&whole};
  for (const auto& space : whole.spaces()) containers.push_back(space.get());
  std::string bytes;
  byte_writer out(bytes);
  if (whole.text() != nullptr) whole.text()->write_notes(out);
  for (const auto* part : containers) {
    if (part->graph() == nullptr || cancel) continue;
    auto graph = *part->graph();
    graph.packed = nullptr;
    auto block = part->vectors();
    block.codes = nullptr;
    block.reader = nullptr;
    const auto id_before = [part](std::uint32_t a, std::uint32_t b) { return part->keys(a).id < part->keys(b).id; };
    write_stored_index(out, graph, block, encoding::binary, std::nullopt, id_before);
  }
  if (payload_indexes.empty()) return bytes;
  for (const auto* part : containers) {
    const payload_of_row payload = [part](std::uint32_t row) { return part->row(row).payload; };
    write_stored_columns(out, payload_indexes, static_cast<std::uint32_t>(part->rows()), payload,
                         column_bytes_allowed(whole.bytes().payload, part->rows()), cancel);
  }
  return bytes;
}

}  // namespace

result<void> write_paged_copy(const segment& mapped, const std::string& path,
                              std::span<const declared_index> payload_indexes, const std::atomic<bool>& cancel) {
  constexpr std::size_t bytes_per_slice = std::size_t{256} << 10;
  const auto bytes = mapped.mapping().bytes();
  auto first = read_outline(bytes.substr(0, segment_header_bytes), bytes.size());
  if (!first) return first.error();
  first->header.extended = first->header.has_trailer = true;
  durable_file file(path);
  file.append(encode_header(first->header, first->table, first->bytes));
  for (std::size_t at = segment_header_bytes; at < bytes.size() && !cancel; at += bytes_per_slice) {
    end_slice_if_over();
    file.append(bytes.substr(at, bytes_per_slice));
  }
  file.align(segment_alignment);
  auto indexes = indexes_of(mapped, payload_indexes, cancel);
  if (cancel) return failure(ec::shutting_down);
  if (auto appended = append_trailer(file, std::move(indexes)); !appended) return appended;
  if (auto sound = mapped.mapping().check(); !sound) return sound;
  return file.commit();
}

}  // namespace waggle
