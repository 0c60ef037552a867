#include "storage/segment/graph_checkpoint.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/time_slice.hpp"
#include "storage/index/readable_row.hpp"
#include "storage/segment/file_io.hpp"

namespace waggle {
namespace {

constexpr std::string_view checkpoint_ending = ".checkpoint", checkpoint_magic = "WGLCKP\r\n";
constexpr std::uint32_t checkpoint_version = 1;
constexpr std::size_t checkpoint_rows_per_slice = 64;

}  // namespace

bool is_graph_checkpoint(std::string_view file) { return file.ends_with(checkpoint_ending); }

void delete_graph_checkpoints(const std::string& directory) {
  std::error_code failed;
  for (std::filesystem::directory_iterator at(directory, failed), end; !failed && at != end; at.increment(failed))
    if (std::error_code ignored; is_graph_checkpoint(at->path().native())) std::filesystem::remove(*at, ignored);
}

graph_checkpoint::graph_checkpoint(const std::string& directory, subject of)
    : of_(std::move(of)),
      path_(directory + "/graph-" + std::to_string(crc32c(of_.space)) + std::string(checkpoint_ending)) {}

std::string graph_checkpoint::header() const {
  std::string bytes(checkpoint_magic);
  byte_writer w(bytes);
  w.fixed(checkpoint_version);
  for (const std::uint8_t byte : of_.key.owner.bytes) w.fixed(byte);
  w.fixed<std::uint64_t>(of_.key.collection.value);
  w.fixed<std::uint32_t>(of_.key.shard.value);
  w.text(of_.space);
  w.fixed(static_cast<std::uint32_t>(of_.block.measure));
  w.fixed<std::uint32_t>(of_.params.m);
  w.fixed<std::uint32_t>(of_.params.ef_construction);
  return bytes;
}

std::uint32_t graph_checkpoint::vector_checksum(std::size_t row) const {
  return crc32c({reinterpret_cast<const char*>(readable_row(of_.block, row)), of_.block.dimension * sizeof(float)});
}

std::uint32_t graph_checkpoint::find_row(std::uint64_t seq, std::uint32_t checksum) const {
  const auto at = std::ranges::lower_bound(of_.seqs, seq);
  const auto row = static_cast<std::uint32_t>(at - of_.seqs.begin());
  return at != of_.seqs.end() && *at == seq && vector_checksum(row) == checksum ? row : no_row;
}

result<void> graph_checkpoint::save(const unfinished_graph& graph) const {
  std::vector<std::uint32_t> numbers(graph.links.count, no_row);
  std::uint32_t rows = 0;
  for (std::uint32_t row = 0; row < graph.links.count; ++row)
    if (graph.linked[row]) numbers[row] = rows++;
  durable_file file(path_);
  section_checksum checksum;
  auto bytes = header();
  byte_writer w(bytes);
  const auto drain = [&] {
    checksum.add(bytes);
    file.append(bytes);
    bytes.clear();
    end_slice_if_over();
  };
  w.fixed(rows);
  w.fixed(static_cast<std::uint32_t>(graph.unrefined));
  std::vector<std::uint32_t> links;
  for (std::uint32_t row = 0; row < graph.links.count; ++row) {
    if (row % checkpoint_rows_per_slice == 0) drain();
    if (numbers[row] == no_row) continue;
    links.clear();
    for (const auto to : std::span(graph.links.level0_list(row), graph.links.stride))
      if (to != no_row && numbers[to] != no_row) links.push_back(numbers[to]);
    w.fixed(of_.seqs[row]);
    w.fixed(vector_checksum(row));
    w.varint(links.size());
    for (const auto to : links) w.fixed(to);
  }
  drain();
  w.fixed(checksum.value());
  file.append(bytes);
  return file.commit();
}

std::optional<earlier_graph> graph_checkpoint::load() {
  const auto file = mapped_file::open(path_);
  const auto expected = header();
  constexpr auto checksum_bytes = sizeof(std::uint32_t);
  if (!file || !file->bytes().starts_with(expected) || file->bytes().size() < expected.size() + checksum_bytes)
    return std::nullopt;
  const auto covered = file->bytes().substr(0, file->bytes().size() - checksum_bytes);
  if (byte_reader(file->bytes().substr(covered.size())).fixed<std::uint32_t>() != checksum_of(covered))
    return std::nullopt;
  byte_reader r(covered.substr(expected.size()));
  earlier_graph saved;
  const auto rows = saved.graph.count = r.fixed<std::uint32_t>();
  const auto stride = saved.graph.stride = graph_view::stride_for(of_.params.m);
  saved.unrefined = r.fixed<std::uint32_t>();
  links_.clear();
  std::uint64_t last_seq = 0;
  for (std::uint32_t row = 0; row < rows; ++row) {
    if (row % checkpoint_rows_per_slice == 0) end_slice_if_over();
    const auto seq = r.fixed<std::uint64_t>();
    saved.rows.push_back(find_row(seq, r.fixed<std::uint32_t>()));
    const auto count = r.varint();
    if (!r.ok() || count > stride || seq <= std::exchange(last_seq, seq)) return std::nullopt;
    for (std::uint64_t i = 0; i < count; ++i)
      if (links_.emplace_back(r.fixed<std::uint32_t>()) >= rows) return std::nullopt;
    links_.resize(saved.rows.size() * stride, no_row);
  }
  if (!r.done() || !file->check()) return std::nullopt;
  saved.graph.level0 = links_;
  return saved;
}

}  // namespace waggle
