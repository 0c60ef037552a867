#include "storage/backup/native_join.hpp"

#include "storage/backup/json_pieces.hpp"
#include "storage/backup/native_archive_reader.hpp"
#include "storage/backup/native_output.hpp"

namespace waggle {
namespace {
/// What the file says of the collection, but that it has all of it now.
result<std::string> head_without_since(const native::file& file, const native::file::section& one) {
  const auto text = file.head_of(one);
  if (!text) return text.error();
  json_parser parser;
  const auto root = parser.parse(*text);
  if (!root || !root->is_object()) return invalid_backup("format", "Collection '" + one.name + "' has a malformed description in the backup");
  std::string out;
  json_writer w(out);
  w.begin_object();
  for (const auto [name, value] : root->as_object())
    if (name != "state") w.member_raw(name, json_value(value).to_text());
  w.key("state").begin_object().member("collection", one.at.collection).key("shards").begin_array();
  for (const auto n : one.at.shards) w.value(n);
  w.end_array().end_object().end_object();
  return out;
}
}  // namespace

result<std::vector<archived_collection>> write_joined(const std::vector<std::filesystem::path>& files, const archive_reader::bounds& limits,
                                                      const backup_record& about, packed_output& out, const work_watch& watch) {
  auto bounds = limits;
  bounds.hash = true;
  const auto newest = open_native_file(files.front(), {limits.payload_bytes_max, limits.foreign, limits.unpacked_bytes_max});
  if (!newest) return newest.error();
  bounds.graphs = newest->version() >= native::version_with_graphs;
  const auto reader = archive_reader::open(files, std::move(bounds));
  if (!reader) return reader.error();
  native_output to(out, watch);
  std::string text;
  json_writer w(text);
  w.begin_object();
  write_backup_members(w, about);
  w.member("taken_ms", newest->taken_ms()).end_object();
  if (auto begun = to.begin(newest->version(), text); !begun) return begun.error();
  std::vector<archived_collection> all;
  for (const auto& one : newest->sections()) {
    const auto head = head_without_since(*newest, one);
    if (!head) return head.error();
    if (auto begun = to.begin_collection(*head); !begun) return begun.error();
    for (bool ended = false; !ended;) {
      auto part = (*reader)->next();
      if (!part) return part.error();
      for (const auto& p : part->points)
        if (auto added = to.add(p); !added) return added.error();
      if (part->graph)
        if (auto added = to.add_graph(*part->graph); !added) return added.error();
      ended = part->ended.has_value();
      if (ended) all.push_back(std::move(*part->ended));
    }
    if (auto ended = to.end_collection(one.points); !ended) return ended.error();
  }
  if (auto ended = to.end(); !ended) return ended.error();
  return all;
}

result<void> compare_joined(const std::filesystem::path& file, const archive_reader::bounds& limits, const std::vector<archived_collection>& with,
                            const work_watch& watch) {
  auto bounds = limits;
  bounds.hash = true;
  const auto reader = archive_reader::open({file}, std::move(bounds));
  if (!reader) return reader.error();
  for (std::size_t at = 0;;) {
    if (watch.stopped()) return failure(ec::shutting_down);
    const auto part = (*reader)->next();
    if (!part) return part.error();
    if (part->end) return at == with.size() ? result<void>() : invalid_backup("checksum", "The consolidated backup lacks collections");
    if (!part->ended) continue;
    const bool same = at < with.size() && part->ended->config.name == with[at].config.name && part->ended->merkle_root == with[at].merkle_root;
    if (!same) return invalid_backup("checksum", "The consolidated backup has different vectors in collection '" + part->ended->config.name + "'");
    ++at;
  }
}

}  // namespace waggle
