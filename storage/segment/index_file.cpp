#include "storage/segment/index_file.hpp"

#include <cstring>
#include <filesystem>
#include <memory>
#include <utility>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/work_limit.hpp"
#include "storage/segment/segment.hpp"
#include "storage/segment/segment_verify.hpp"
#include "storage/segment/stored_index.hpp"

namespace waggle {
namespace {

constexpr std::string_view index_magic = "WGLIDX\r\n";
// A change to the probes or to the graph search that alters their findings needs a new version too.
constexpr std::uint32_t index_version = 1;
constexpr std::size_t index_footer_bytes = sizeof(std::uint64_t) + sizeof(std::uint32_t);

/// A node may have more segments than it may have files open, so each read opens the file.
saved_column::chunk_reader chunks_in(std::string path) {
  return [path = std::move(path)](const saved_column::chunk& wanted) -> std::optional<std::string> {
    work_limit::before_waiting();
    const auto file = file_reader::open(path);
    if (!file) return std::nullopt;
    auto bytes = file->read(wanted.offset, wanted.size);
    if (bytes && crc32c(*bytes) == wanted.checksum) return std::move(*bytes);
    // So that it is written again.
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
    return std::nullopt;
  };
}

std::optional<std::string> read_index_directory(const std::string& path) {
  const auto file = file_reader::open(path);
  if (!file || file->size() < index_footer_bytes) return std::nullopt;
  const auto end = file->size() - index_footer_bytes;
  const auto footer = file->read(end, index_footer_bytes);
  if (!footer) return std::nullopt;
  byte_reader in(*footer);
  const auto size = in.fixed<std::uint64_t>();
  if (size > end) return std::nullopt;
  auto directory = file->read(end - size, size);
  if (!directory || crc32c(*directory) != in.fixed<std::uint32_t>()) return std::nullopt;
  return std::move(*directory);
}

saved_container read_saved_container(byte_reader& in, const segment_layout& of, const std::string& path) {
  const auto rows = static_cast<std::uint32_t>(of.header.rows);
  saved_container saved;
  if (of.find(section::graph_header))
    saved.graph = saved_graph{in.varint(), in.varint(), read_duplicates(in, rows), read_calibration(in)};
  for (auto left = in.varint(); left > 0 && in.ok(); --left)
    saved.columns.push_back(std::make_shared<const saved_column>(in, rows, chunks_in(path)));
  return saved;
}

void write_saved_container(byte_writer& out, const segment& of, std::span<const declared_index> indexes,
                           durable_file& file) {
  if (const auto* graph = of.checked()) {
    const auto* codes = of.vectors().codes;
    out.varint(codes != nullptr ? codes->bytes() : 0);
    out.varint(codes != nullptr ? codes->reach() : 1);
    write_duplicates(out, graph->duplicates());
    write_calibration(out, graph->calibrated());
  }
  const auto append = [&file](std::string_view chunk) {
    const auto offset = file.size();
    file.append(chunk);
    return offset;
  };
  std::string columns;
  byte_writer column(columns);
  std::size_t count = 0;
  for (const auto& index : indexes) {
    const auto path = payload_path::parse(index.key, "field_name");
    const auto blocks = path ? of.values().columns(*path, of.rows(), collecting::all, index.words) : nullptr;
    if (!blocks || blocks->size() != 1) continue;
    saved_column::write(index, *blocks->front().values, column, append);
    ++count;
  }
  out.varint(count);
  out.raw(columns);
}

/// The notes of blocks let a search skip parts of a list. A cold one reads whole lists anyway, and they are large.
std::string notes_without_blocks(const postings_view& text) {
  std::string all, notes;
  byte_writer whole(all), out(notes);
  text.write_notes(whole);
  out.varint(byte_reader(all).varint());
  out.varint(0);
  out.varint(0);
  return notes;
}

/// Last, because it also shows that all the rest was derived from sound bytes.
result<std::vector<std::uint32_t>> checksums_for_index(const segment& of, const std::atomic<bool>& cancel) {
  const auto& mapping = of.mapping();
  // A decrypted copy cannot change, and GCM tags stand in for the checksums.
  if (!mapping.shows_file()) return std::vector<std::uint32_t>();
  auto checksums =
      verified_block_checksums(mapping.path(), of.header().key, [&cancel](std::uint64_t) { return !cancel; });
  if (!mapping.guard().shows(mapping.path())) return failure(ec::not_found);
  if (!checksums && checksums.error().code == ec::corrupt_data) mapping.guard().mark_damaged();
  if (auto sound = mapping.check(); !sound) return sound.error();
  return checksums;
}

}  // namespace

std::string index_file_of(const std::string& segment_file) {
  return std::filesystem::path(segment_file).replace_extension(".index").string();
}

std::optional<index_file> read_index_file(const std::string& segment_path, std::uint32_t identity,
                                          std::span<const segment_layout> containers) {
  const auto path = index_file_of(segment_path);
  const auto directory = read_index_directory(path);
  if (!directory) return std::nullopt;
  byte_reader in(*directory);
  if (in.raw(index_magic.size()) != index_magic || in.fixed<std::uint32_t>() != index_version ||
      in.fixed<std::uint32_t>() != identity)
    return std::nullopt;
  index_file saved;
  saved.declared = in.text();
  saved.text_notes = in.text();
  for (const auto& container : containers) saved.containers.push_back(read_saved_container(in, container, path));
  const auto checksums = in.text();
  if (!in.done() || checksums.size() % sizeof(std::uint32_t) != 0) return std::nullopt;
  saved.block_checksums.resize(checksums.size() / sizeof(std::uint32_t));
  if (!checksums.empty()) std::memcpy(saved.block_checksums.data(), checksums.data(), checksums.size());
  return saved;
}

result<void> write_index_file(const segment& of, std::span<const declared_index> indexes,
                              const std::atomic<bool>& cancel) {
  const auto path = index_file_of(of.mapping().path());
  durable_file file(path);
  std::string directory(index_magic);
  byte_writer out(directory);
  out.fixed(index_version);
  out.fixed(of.identity());
  out.text(signature_of(indexes));
  out.text(of.text() != nullptr ? notes_without_blocks(*of.text()) : "");
  write_saved_container(out, of, indexes, file);
  for (const auto& space : of.spaces()) write_saved_container(out, *space, indexes, file);
  const auto checksums = checksums_for_index(of, cancel);
  if (!checksums) return checksums.error();
  out.text({reinterpret_cast<const char*>(checksums->data()), checksums->size() * sizeof(std::uint32_t)});

  const auto checksum = crc32c(directory);
  out.fixed(std::uint64_t{directory.size()});
  out.fixed(checksum);
  file.append(directory);
  auto committed = file.commit();
  // A transfer may have replaced the segment meanwhile. Its words must not outlive it.
  if (std::error_code ignored; !std::filesystem::exists(of.mapping().path(), ignored))
    std::filesystem::remove(path, ignored);
  return committed;
}

}  // namespace waggle
