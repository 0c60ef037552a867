#include "storage/backup/export_folder.hpp"

#include <algorithm>
#include <bit>
#include <fstream>
#include <iterator>
#include <system_error>

#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/json/decoder.hpp"
#include "storage/json/schema_request.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/kv/directory.hpp"
#include "storage/schema/notes_document.hpp"

namespace waggle {
namespace {
constexpr std::size_t written_at_once_bytes = 16u << 20;
constexpr std::size_t name_bytes_max = 100;
constexpr std::string_view unfinished = ".part";
constexpr int gzip_level = 6;

failure failed(const std::error_code& why) {
  if (why == std::errc::no_space_on_device) return failure(ec::storage_full);
  failure f(ec::io_error, "The node can't write to tenancy.export_dir");
  f.log_text = "the directory of an export can't be made: " + why.message();
  return f;
}

/// None of what is no directory, or can't be read.
std::vector<std::filesystem::path> entries_of(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> all;
  std::error_code why;
  for (std::filesystem::directory_iterator at(directory, why), end; !why && at != end; at.increment(why)) all.push_back(at->path());
  return all;
}

/// What `wagglectl import` reads. A payload is always there: without one it would take the other members for it.
void append_line(std::string& out, const point& p, bool with_vector, const vector_schema& schema) {
  json_writer w(out);
  w.begin_object().key("id");
  if (p.id.integer())
    w.raw(p.id.str());
  else
    w.value(p.id.str());
  if (with_vector) w.key("vector").value(std::span<const float>(p.vector));
  const auto before_named = out.size();
  rest::write_named_vectors(w, point_vectors(p), &schema);
  // This tells a point that has no vector at all from a line that has lost its own.
  if (p.vector.empty() && out.size() == before_named) w.member_raw("named_vectors", "{}");
  w.key("payload").raw(p.payload.empty() ? "{}" : p.payload);
  if (!p.sparse.empty()) {
    w.key("sparse").begin_object().key("indices").begin_array();
    for (const auto index : p.sparse.indices) w.value(index);
    w.end_array().key("values").value(std::span<const float>(p.sparse.values)).end_object();
  }
  if (p.expires_ms != 0) w.member("expires_at", p.expires_ms);
  w.end_object();
  out += '\n';
}

/// numpy/lib/format.py, version 1.0: a two-dimensional array of little-endian float32, in C order.
std::string npy_head(std::uint64_t rows, std::size_t columns) {
  constexpr std::size_t before = 10, aligned = 64;
  std::string text = "{'descr': '<f4', 'fortran_order': False, 'shape': (" + std::to_string(rows) + ", " + std::to_string(columns) + "), }";
  text.append((aligned - (before + text.size() + 1) % aligned) % aligned, ' ').push_back('\n');
  const char length[2] = {static_cast<char>(text.size() & 0xff), static_cast<char>(text.size() >> 8)};
  return std::string("\x93NUMPY\x01\x00", 8).append(length, 2) + text;
}

template <class T>
void append_bytes(std::string& out, const T* values, std::size_t count) {
  static_assert(std::endian::native == std::endian::little);
  out.append(reinterpret_cast<const char*>(values), count * sizeof(T));
}

/// A collection's name is a file's, unless it is too long with an ending, or hidden; then one that no collection can have.
std::string file_name_of(const collection_record& record) {
  const auto& name = record.config.name;
  if (record.config.is_graph()) return "#graph";
  const bool fits = name.size() <= limits::collection_name_bytes_max - std::string_view(".jsonl").size() && !name.starts_with('.');
  return fits ? name : "#" + to_string(record.id);
}
}  // namespace

export_folder::export_folder(const std::filesystem::path& exports, const copy_job& job)
    : final_(exports / to_string(job.from) / job.directory),
      part_(exports / to_string(job.from) / (job.directory + std::string(unfinished))),
      tenant_(job.from),
      job_(job.id),
      format_(job.wish.format) {}

bool export_folder::is_name(std::string_view text) {
  const auto good = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
  };
  return !text.empty() && text.size() <= name_bytes_max && text.front() != '.' && !text.ends_with(unfinished) && std::ranges::all_of(text, good);
}

void export_folder::remove_unfinished(const std::filesystem::path& exports) {
  std::error_code ignored;
  for (const auto& tenant : entries_of(exports))
    for (const auto& one : entries_of(tenant))
      if (one.extension() == unfinished) std::filesystem::remove_all(one, ignored);
}

/// A node refuses growth at 95 % use (contract cluster.md §5): no export shall be the reason for that.
result<void> export_folder::has_room(std::uint64_t bytes) const {
  constexpr std::uintmax_t kept_free = 10;  // one part of so many
  std::error_code why;
  const auto disk = std::filesystem::space(part_, why);
  if (why || disk.available >= disk.capacity / kept_free + bytes) return {};
  return failure(ec::storage_full, "The export would leave less than a tenth of the disk free; free space in tenancy.export_dir");
}

result<bool> export_folder::is_there() const {
  std::error_code why;
  if (!std::filesystem::exists(final_, why) && !why) return false;
  std::ifstream in(final_ / "manifest.json", std::ios::binary);
  const std::string text(std::istreambuf_iterator<char>(in), {});
  json_parser parser;
  const auto manifest = parser.parse(text);
  if (manifest && (*manifest)["job_id"].is_string() && (*manifest)["job_id"].as_string() == job_) return true;
  return failure(ec::conflict, "An export with that name exists; choose another export_path");
}

result<void> export_folder::begin() {
  discard();
  std::error_code why;
  const auto own = part_.parent_path();
  std::filesystem::create_directories(part_, why);
  for (const auto& directory : {own, part_})
    if (!why) std::filesystem::permissions(directory, std::filesystem::perms::owner_all, why);
  return why ? failed(why) : has_room(0);
}

void export_folder::discard() {
  open_.clear();
  now_.reset();
  collections_.clear();
  files_.clear();
  std::error_code ignored;
  std::filesystem::remove_all(part_, ignored);
}

result<void> export_folder::open(const tenant_view& view, const viewed_collection& what) {
  const auto name = file_name_of(what.record);
  const auto create = [this, &name](std::string_view ending) -> result<void> {
    auto made = export_file::create(part_, name + std::string(ending));
    if (!made) return made.error();
    open_.push_back(std::move(*made));
    return {};
  };
  if (auto made = create(".jsonl"); !made) return made;
  // A matrix has no way to say that a row is missing.
  const bool matrix = format_ != export_format::jsonl && !what.record.config.may_lack_default_vector();
  if (matrix)
    if (auto made = create(format_ == export_format::npy ? ".npy" : ".fvecs"); !made) return made;
  for (std::uint32_t s = 0; s < what.record.config.shard_count; ++s) {
    const auto staged = count_staged(view.store_of(what.record), view.keys(), what.record.id, shard_id(s));
    if (!staged) return staged.error();
    if (*staged > 0)
      return failure(ec::conflict, "Collection '" + what.record.config.name + "' has pending or failed documents, which only the format `backup` holds; "
                                   "choose that, or wait for its backlog and put again or delete those that have failed");
  }
  if (matrix && format_ == export_format::npy) open_.back()->text = npy_head(what.points, what.record.config.dimension);
  now_.reset(new collection_writer{what, point_cursor(view, what.record)});
  return {};
}

result<void> export_folder::write_backup(const tenant_view& view, const std::vector<const viewed_collection*>& what,
                                         const std::atomic<bool>& stop) {
  constexpr int packed_size = 2;  ///< at most, for each logical byte: three as text, and half of that when packed
  backup_record about;
  about.id = new_uuid_v4();
  about.user = tenant_;
  about.name = final_.filename().string();
  about.created_ms = view.now_ms();
  about.lsn = view.lsn();
  std::uint64_t bytes = 0;
  for (const auto* one : what) {
    about.collections.push_back(one->record.config.name);
    about.vectors += one->points;
    bytes += one->bytes;
    collections_.push_back({one->record, one->points, {}});
  }
  if (auto room = has_room(packed_size * bytes); !room) return room;
  auto file = export_file::create(part_, "tenant.backup.gz", gzip_level);
  if (!file) return file.error();
  if (auto written = write_archive(view, what, about, (*file)->out(), stop); !written) return written;
  if (auto finished = (*file)->finish(); !finished) return finished;
  open_.push_back(std::move(*file));
  return {};
}

result<bool> export_folder::write_more() {
  if (now_) {
    if (auto room = has_room(0); !room) return room.error();
    const auto more = write_points();
    if (!more || *more) return more;
    auto& entry = collections_.emplace_back(now_->what.record, now_->written);
    for (auto& file : open_) {
      if (auto finished = file->finish(); !finished) return finished.error();
      entry.files.push_back(file->name());
    }
    now_.reset();
  }
  for (auto& file : open_) {
    const auto more = file->check_more();
    if (!more || *more) return more;
  }
  for (auto& file : open_) files_.push_back({file->name(), file->facts()});
  open_.clear();
  return false;
}

result<bool> export_folder::write_points() {
  const auto dimension = static_cast<std::uint32_t>(now_->what.record.config.dimension);
  auto& lines = *open_.front();
  auto* vectors = open_.size() > 1 ? open_.back().get() : nullptr;
  for (std::size_t bytes = 0; bytes < written_at_once_bytes;) {
    const auto next = now_->points.next();
    if (!next) return next.error();
    if (!*next) {
      if (now_->written == now_->what.points) return false;
      return failure::internal("a collection has another number of points than its counters say");
    }
    const point& p = **next;
    bytes += logical_bytes(p);
    ++now_->written;
    append_line(lines.text, p, !vectors, now_->what.record.config.vectors);
    if (auto written = lines.flush(); !written) return written.error();
    if (!vectors) continue;
    if (p.vector.size() != dimension) return failure::internal("a stored vector has another dimension than its collection");
    if (format_ == export_format::fvecs) append_bytes(vectors->text, &dimension, 1);
    append_bytes(vectors->text, p.vector.data(), p.vector.size());
    if (auto written = vectors->flush(); !written) return written.error();
  }
  return true;
}

std::string export_folder::manifest(std::int64_t now_ms) const {
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(tenant_)).member("created_at", format_rfc3339(now_ms)).member("format", name_of(format_));
  w.member("job_id", job_);
  w.key("collections").begin_array();
  for (const auto& [record, points, files] : collections_) {
    const auto& config = record.config;
    w.begin_object().member("name", config.name).member("vector_count", points).member("dimension", config.dimension);
    w.member("metric", rest::metric_name(config.measure)).member("description", config.description);
    rest::write_vector_schema(w, config);
    if (const notes_document notes(record.notes); notes["text_analysis"].is_object())
      w.member_raw("text_analysis", notes["text_analysis"].to_text());
    if (const notes_document notes(record.notes); notes["vector_source"].is_string()) w.member("vector_source", notes["vector_source"].as_string());
    w.member("embedding_provider", config.embedding_provider).member("aliases", record.aliases).member("files", files).end_object();
  }
  w.end_array().key("files").begin_array();
  for (const auto& [name, facts] : files_)
    w.begin_object().member("name", name).member("size_bytes", facts.bytes).member("sha256", facts.sha256).end_object();
  w.end_array().end_object();
  return out += '\n';
}

result<void> export_folder::write_small(const std::string& name, std::string_view text) {
  auto out = file_output::create(part_ / name);
  if (!out) return out.error();
  if (auto written = out->write(text); !written) return written;
  return out->finish();
}

result<void> export_folder::publish(std::int64_t now_ms) {
  const auto about = manifest(now_ms);
  // What `sha256sum --check` reads.
  std::string sums = sha256_hex(about) + "  manifest.json\n";
  for (const auto& [name, facts] : files_) sums.append(facts.sha256).append("  ").append(name).append("\n");
  if (auto written = write_small("manifest.json", about); !written) return written;
  if (auto written = write_small("SHA256SUMS", sums); !written) return written;
  if (auto synced = sync_directory(part_); !synced) return synced;
  std::error_code why;
  std::filesystem::rename(part_, final_, why);
  if (why) return failed(why);
  if (auto synced = sync_directory(final_.parent_path()); !synced) return synced;
  return sync_directory(final_.parent_path().parent_path());
}

}  // namespace waggle
