// Native backups, `.wgb`. Input: a list of frames, each kind · u16 size · content; the program packs them, with the checksums and the
// end that they need, so that the fuzzer gets behind those. An odd first byte: the rest is a file as it is. Whatever is taken is a
// list of valid points by id, each in its one form.
#include <cmath>
#include <cstring>
#include <string>

#include "base/json.hpp"
#include "fuzz.hpp"
#include "storage/backup/native_file.hpp"

using namespace waggle;
using fuzz::require;

namespace {
constexpr std::size_t payload_bytes_max = 64u << 10;

std::string with_root(std::uint64_t count, const merkle_root::hash& root) {
  std::string out;
  byte_writer(out).fixed(count);
  return out.append(reinterpret_cast<const char*>(root.data()), root.size());
}

std::string pack(std::string_view input) {
  auto out = native::header(native::version_with_graphs);
  merkle_root all, entries, graphs;
  std::uint64_t collections = 0;
  const auto put = [&](native::frame_kind kind, std::string content) {
    if (kind == native::frame_kind::collection_end) {
      const auto count = entries.leaves();
      content = with_root(count, entries.take());
      if (graphs.leaves() > 0) content += with_root(0, graphs.take()).substr(sizeof count);
      ++collections;
    }
    if (kind == native::frame_kind::entries) {
      native::entry one;
      for (byte_reader r(content); r.left() > 0 && native::read_entry(r, one);) entries.add(merkle_root::of_leaf(one.bytes));
    } else {
      (kind == native::frame_kind::graph ? graphs : all).add(merkle_root::of_leaf(content));
    }
    out += native::pack_frame(kind, content);
  };
  while (input.size() >= 3) {
    const auto choice = fuzz::take_choice(input);
    const auto kind = choice >= 200 ? native::frame_kind::graph : static_cast<native::frame_kind>(1 + choice % 4);
    const std::size_t low = fuzz::take_choice(input), high = fuzz::take_choice(input);
    const auto size = std::min(input.size(), low + 256 * high);
    put(kind, std::string(input.substr(0, size)));
    input.remove_prefix(size);
  }
  return out + native::pack_frame(native::frame_kind::end, with_root(collections, all.take()));
}

void check(const point& p, std::uint32_t dimension) {
  require(point_id::parse(p.id.str()).has_value(), "an id is valid");
  require(p.vector.size() == dimension, "a vector has its collection's dimension");
  for (const float v : p.vector) require(std::isfinite(v), "a vector is finite");
  require(p.sparse.indices.size() == p.sparse.values.size(), "a sparse vector has as many values as indices");
  json_parser parser;
  const auto payload = parser.parse(p.payload.empty() ? "{}" : p.payload);
  require(payload && payload->is_object(), "a payload is a JSON object");
}
}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto input = fuzz::view(data, size);
  const bool as_it_is = fuzz::take_choice(input) % 2 == 1;
  const auto bytes = as_it_is ? std::string(input) : pack(input);
  auto read = [&bytes](std::uint64_t offset, std::size_t length) -> result<std::string> {
    return offset < bytes.size() ? bytes.substr(offset, length) : std::string();
  };
  const auto file = native::file::open(read, bytes.size(), {payload_bytes_max, true, 64u << 20});
  if (!file) {
    require(file.error().code == ec::invalid_backup && !file.error().message.empty(), "a refusal says what is wrong");
    return 0;
  }
  for (const auto& section : file->sections()) {
    native::entry_cursor entries(*file, section, true);
    native::graph_cursor graphs(*file, section);
    for (auto piece = graphs.next(); piece && *piece; piece = graphs.next())
      require((*piece)->shard.value < section.at.shards.size(), "a graph is of a shard that there is");
    std::string last;
    while (true) {
      const auto next = entries.next();
      if (!next || !*next) break;
      require((*next)->id > last, "entries ascend");
      last = (*next)->id;
      if ((*next)->gone) continue;
      const auto p = native::read_point(**next, section.dimension, true, payload_bytes_max);
      if (!p) break;
      check(*p, section.dimension);
    }
  }
  return 0;
}
