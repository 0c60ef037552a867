#include "storage/backup/archive_reader.hpp"

#include "storage/backup/json_archive_reader.hpp"
#include "storage/backup/native_archive_reader.hpp"

namespace waggle {

result<std::unique_ptr<archive_reader>> archive_reader::open(const std::vector<std::filesystem::path>& files, bounds limits) {
  auto in = file_input::open(files.front());
  if (!in) return in.error();
  const auto first = in->read(0, native::magic.size());
  if (!first) return first.error();
  if (native::is_native(*first)) return native_archive_reader::open(files, std::move(limits));
  return json_archive_reader::open(std::move(*in), std::move(limits));
}

result<std::vector<archived_collection>> contents_of(const result<std::unique_ptr<archive_reader>>& reader, const work_watch& watch) {
  if (!reader) return reader.error();
  std::vector<archived_collection> list;
  while (true) {
    if (watch.stopped()) return failure(ec::shutting_down);
    watch.give_way();
    auto part = (*reader)->next();
    if (!part) return part.error();
    watch.did(part->points.size());
    if (part->ended) list.push_back(std::move(*part->ended));
    if (part->end) return list;
  }
}

}  // namespace waggle
