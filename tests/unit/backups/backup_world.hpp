#pragma once
// Native backups of a state machine's tenants, as files in a directory, and what is read of them.
#include <fstream>
#include <map>
#include <random>
#include <sstream>

#include "storage/backup/archive_reader.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/native_writer.hpp"
#include "tests/unit/apply/machine_world.hpp"

namespace backup_test {

using namespace waggle;
using paths = std::vector<std::filesystem::path>;

inline std::string bytes_of(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

inline tenant_view view_of(apply_test::machine_world& world, const tenant_id& owner, std::int64_t now_ms) {
  auto view = tenant_view::take(world.kv(), context_mint::tenant(owner), now_ms);
  REQUIRE(view.has_value());
  return std::move(*view);
}

inline native::file open_file(const std::filesystem::path& path) {
  auto read = [bytes = bytes_of(path)](std::uint64_t offset, std::size_t length) -> result<std::string> {
    return offset < bytes.size() ? bytes.substr(offset, length) : std::string();
  };
  auto file = native::file::open(std::move(read), std::filesystem::file_size(path), {1 << 20, false, 0});
  REQUIRE(file.has_value());
  return std::move(*file);
}

/// With `base`: an incremental one. Its id is the file's name.
inline std::filesystem::path save(const tenant_view& view, const std::filesystem::path& path, const std::filesystem::path& base = {}) {
  std::vector<const viewed_collection*> what;
  backup_record about;
  about.id = path.stem();
  about.name = "saved";
  about.native = true;
  about.lsn = view.lsn();
  for (const auto& one : view.collections()) {
    what.push_back(&one);
    about.collections.push_back(one.record.config.name);
    about.vectors += one.points;
  }
  native_base before;
  if (!base.empty()) {
    about.base_id = base.stem();
    before.sections = open_file(base).sections();
  }
  auto out = packed_output::create(path, 0);
  REQUIRE(out.has_value());
  const std::atomic<bool> stop{false};
  REQUIRE(write_native_archive(view, what, about, base.empty() ? nullptr : &before, {}, **out, stop).has_value());
  REQUIRE((*out)->finish().has_value());
  return path;
}

struct saved {
  archived_collection is;
  std::vector<point> points;
  std::vector<native::graph_piece> graphs;
};
/// By name; the error that was met.
inline result<std::map<std::string, saved>> read(const paths& files, bool foreign = true) {
  archive_reader::bounds bounds;
  bounds.payload_bytes_max = 1 << 20;
  bounds.unpacked_bytes_max = 1u << 30;
  bounds.foreign = foreign;
  bounds.hash = true;
  const auto reader = archive_reader::open(files, bounds);
  if (!reader) return reader.error();
  std::map<std::string, saved> all;
  saved now;
  while (true) {
    auto part = (*reader)->next();
    if (!part) return part.error();
    for (auto& p : part->points) now.points.push_back(std::move(p));
    if (part->graph) now.graphs.push_back(std::move(*part->graph));
    if (part->ended) {
      now.is = std::move(*part->ended);
      const auto name = now.is.config.name;
      all[name] = std::exchange(now, {});
    }
    if (part->end) return all;
  }
}

}  // namespace backup_test
