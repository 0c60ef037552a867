#include "storage/backup/copy_job.hpp"

#include <algorithm>
#include <array>

#include "base/text_out.hpp"
#include "storage/json/record_reader.hpp"

namespace waggle {
namespace {
constexpr std::array<std::string_view, 3> kinds = {"clone", "transfer_ownership", "export"};
constexpr std::array<std::string_view, 4> formats = {"backup", "jsonl", "npy", "fvecs"};
}  // namespace

std::string copy_moves_space(const tenant_id& from) { return std::string(copy_jobs_space) + "/" + to_string(from); }

std::string_view name_of(copy_kind kind) { return kinds[static_cast<std::size_t>(kind)]; }
std::string_view name_of(export_format format) { return formats[static_cast<std::size_t>(format)]; }

std::optional<export_format> export_format_of(std::string_view name) {
  const auto found = std::ranges::find(formats, name);
  if (found == formats.end()) return std::nullopt;
  return static_cast<export_format>(found - formats.begin());
}

std::string outcome_of(const copy_job& job) {
  std::size_t done = 0;
  std::uint64_t vectors = 0;
  for (const auto& move : job.moves) {
    if (move.status != move_status::completed) continue;
    ++done;
    vectors += move.points;
  }
  const auto to = job.wish.kind == copy_kind::files ? job.directory : to_string(job.wish.target);
  return std::string(name_of(job.wish.kind)) + " to " + to + ": " + std::to_string(done) + " of " + std::to_string(job.moves.size()) +
         " collections, " + std::to_string(vectors) + " vectors";
}

std::string encode_copy_job(const copy_job& job) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("id", job.id).member("from", to_string(job.from)).member("type", name_of(job.wish.kind));
  w.member("target", to_string(job.wish.target)).member("delete_source", job.wish.delete_source);
  w.member("format", name_of(job.wish.format)).member("wanted_directory", job.wish.directory).member("directory", job.directory);
  if (job.wish.overwrite) w.member("overwrite", true);
  w.member("from_erasures", job.from_erasures).member("target_erasures", job.target_erasures);
  w.member("started_ms", job.started_ms).member("ended_ms", job.ended_ms).end_object();
  return out;
}

result<copy_job> decode_copy_job(std::string_view json) {
  record_reader in(json);
  copy_job job;
  job.id = in.text("id");
  job.from = in.tenant("from");
  job.wish.kind = in.one_of<copy_kind>("type", kinds);
  job.wish.target = in.tenant("target");
  job.wish.delete_source = in.flag("delete_source");
  job.wish.overwrite = in.flag("overwrite");
  job.wish.format = in.one_of<export_format>("format", formats);
  job.wish.directory = in.text("wanted_directory");
  job.directory = in.text("directory");
  job.from_erasures = in.number<std::uint64_t>("from_erasures");
  job.target_erasures = in.number<std::uint64_t>("target_erasures");
  job.started_ms = in.number<std::int64_t>("started_ms");
  job.ended_ms = in.number<std::int64_t>("ended_ms");
  return in.finish(std::move(job), "a copy of a tenant");
}

}  // namespace waggle
