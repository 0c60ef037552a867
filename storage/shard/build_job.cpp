#include "storage/shard/build_job.hpp"

#include <algorithm>
#include <filesystem>

#include "base/log.hpp"
#include "base/time_slice.hpp"
#include "base/work_limit.hpp"
#include "storage/segment/carried_graph.hpp"
#include "storage/segment/graph_checkpoint.hpp"
#include "storage/segment/index_file.hpp"
#include "storage/segment/link_reuse.hpp"
#include "storage/segment/payload_file.hpp"
#include "storage/segment/segment_file.hpp"
#include "storage/segment/segment_verify.hpp"
#include "storage/segment/segment_writer.hpp"
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/space_indexes.hpp"
#include "storage/shard/spill.hpp"

namespace waggle {
namespace {
constexpr std::size_t checkpoint_rows = 32'768;

result<void> verify_sources(const std::vector<build_job::source>& sources, const std::atomic<bool>& cancel) {
  const auto goes_on = [&cancel](std::uint64_t) { return !cancel; };
  for (const auto& source : sources) {
    if (const auto* file = source.run->file())
      if (auto sound = verify_segment(*file, goes_on); !sound) return sound;
    if (const auto* updates = source.run->updates())
      if (auto sound = updates->verify(goes_on); !sound) return sound;
  }
  return {};
}

/// After the build, or damage from its time would keep the valid checksums of the new file at `path`.
result<void> verify_or_discard(const std::vector<build_job::source>& sources, const std::string& path, const std::atomic<bool>& cancel) {
  auto sound = verify_sources(sources, cancel);
  if (std::error_code ignored; !sound) std::filesystem::remove(path, ignored);
  return sound;
}

indexed_text text_index_of(const row_run& run) {
  if (const auto* file = run.file()) return {&run, run.analysis(), file->text()};
  return {&run, run.analysis(), nullptr, &run.lists()->words, &run.lists()->as_written};
}
}  // namespace

std::size_t build_job::rows() const {
  std::size_t rows = 0;
  for (const auto& s : sources_) rows += s.rows;
  for (const auto& s : updated_) rows += s.run->updates()->rows_in(target_.range).size();
  return rows;
}

std::vector<const row_run*> build_job::updated_runs() const {
  std::vector<const row_run*> runs;
  for (const auto* some : {&sources_, &updated_})
    for (const auto& source : *some)
      if (source.run->updates()) runs.push_back(source.run.get());
  return runs;
}

std::vector<picked_row> build_job::live_rows() const {
  std::vector<picked_row> rows;
  const bool continues = std::ranges::any_of(sources_, &source::keeps_links);
  for (const auto& source : sources_) {
    end_slice_if_over();
    const auto* updates = source.run->updates();
    for_each_stretch(*source.run, source.rows, [&](const row_run::stretch& s, std::size_t n) {
      // A row may go at whatever seq it died: no view that is published after the install can see it.
      for (std::size_t i = 0; i < n; ++i)
        if ((continues && dead_by_ ? s.visible(i, *dead_by_) : s.deleted_at(i) == 0) && !(updates && updates->at(s.first + i)))
          rows.push_back({source.run.get(), static_cast<std::uint32_t>(s.first + i)});
    });
  }
  for (const auto* run : updated_runs()) {
    const auto liveness = run->stretch_at(0);
    const auto middle = static_cast<std::ptrdiff_t>(rows.size());
    for (const auto& one : run->updates()->rows_in(target_.range))
      if (liveness.deleted_at(one.row) == 0) rows.push_back({run, one.row});
    end_slice_if_over();
    std::ranges::inplace_merge(rows, rows.begin() + middle, {}, [](const picked_row& r) { return r.source->keys(r.number).seq; });
  }
  return rows;
}

result<std::shared_ptr<segment>> build_job::pack(const std::atomic<bool>& cancel) const {
  const auto rows = live_rows();
  if (rows.empty()) return std::shared_ptr<segment>();
  std::vector<indexed_text> texts;
  for (const auto& source : sources_) texts.push_back(text_index_of(*source.run));
  segment_plan plan{config_.key, config_.measure, config_.dimension, target_.range, std::nullopt};
  plan.analysis = config_.analysis;
  plan.texts = texts;
  const auto bytes = encode_segment(plan, rows, cancel);
  const auto file = bytes ? open_packed_segment_file(*bytes) : bytes.error();
  if (!file) return file.error();
  return open_segment(*file, config_.key, config_.measure, config_.dimension, config_.vectors_as, config_.spaces);
}

result<bool> build_job::write(const std::string& path, built_segment& built, const std::atomic<bool>& cancel) const {
  const auto rows = live_rows();
  std::vector<const segment*> files;
  std::vector<indexed_text> texts;
  link_reuse reuse;
  const bool continues = std::ranges::any_of(sources_, &source::keeps_links);
  for (const auto& source : sources_) {
    if (const auto* file = source.run->file()) reuse.offer(*files.emplace_back(file), source.keeps_links);
    texts.push_back(text_index_of(*source.run));
  }
  if (!updated_runs().empty()) texts.clear();  // postings are copied in the order of their rows
  for (const auto& source : updated_) files.push_back(source.run->file());
  if (rows.empty()) return false;
  for (const auto& donor : donors_)
    if (const auto* file = donor.run->file(); file && !file->damaged()) reuse.offer(*file, donor.keeps_links);
  std::optional<earlier_graph> earlier;
  result<carried_graph> carried;
  if (carried_ && !continues) {
    carried = carried_graph::join(*carried_, config_.hnsw);
    if (carried) earlier = carried->laid_over(rows);
    if (carried && !earlier) carried = failure(ec::conflict, "Most of its points have changed");
    built.carried = carried ? result<std::size_t>(earlier->rows_in_block()) : carried.error();
  }
  segment_plan plan{config_.key, config_.measure, config_.dimension, target_.range, std::nullopt, earlier ? &*earlier : nullptr, config_.vectors_as == encoding::pq};
  const bool spills = is_spill(target_.file);
  if (!spills && rows.size() >= config_.bounds.graph_rows_min) plan.graph = config_.hnsw;
  const auto indexed = indexed_spaces(config_);
  if (!spills) plan.indexed = indexed;
  plan.graph_rows_min = config_.bounds.graph_rows_min;
  plan.sources = files;
  plan.analysis = config_.analysis;
  plan.checkpoint_rows = checkpoint_rows;
  plan.texts = texts;
  plan.reuse = &reuse;
  if (spills ? pages_spills(config_) : writes_paged_files(config_)) plan.paged_as = config_.vectors_as;
  plan.payload_indexes = config_.indexes;
  const auto written = write_segment(path, plan, rows, cancel);
  auto lenders = donors_;
  if (updated_.empty()) std::erase_if(lenders, [&reuse](const source& donor) { return !donor.run->file() || !reuse.used(*donor.run->file()); });
  for (const auto* file : files) file->let_go();
  for (const auto& lender : lenders) lender.run->file()->let_go();
  if (!written) return written.error();
  if (auto sound = verify_or_discard(lenders, path, cancel); !sound) return sound.error();
  built.rows_linked = reuse.rows_without_links();
  if (!spills)
    log_event(log_level::debug, "shard", "a build has linked its new vectors",
              {{"tenant", to_string(config_.key.owner)}, {"collection", to_string(config_.key.collection)}, {"rows", rows.size()}, {"rows_linked", built.rows_linked}});
  return true;
}

/// An updated run has payload indexes of its own, in place of its file's.
result<void> build_job::declare_indexes(const segment& file, const std::atomic<bool>& cancel) const {
  const auto& run = *sources_.front().run;
  const auto of_file = run.updates() && kind_ != job_kind::build ? std::vector<declared_index>() : config_.indexes;
  bool done = true;
  for (const auto& space : file.spaces()) done = done && space->values().declare(of_file, cancel);
  done = done && file.values().declare(of_file, cancel);
  if (run.updates() && kind_ == job_kind::index) {
    for (const auto& space : run.spaces()) done = done && space.rows->values().declare(config_.indexes, cancel);
    done = done && run.values().declare(config_.indexes, cancel);
  }
  return done ? result<void>() : failure(ec::shutting_down);
}

result<built_segment> build_job::run(const std::atomic<bool>& cancel) const {
  built_segment built;
  built.kind = kind_;
  built.ref = target_;
  for (const auto& source : sources_) built.sources.push_back(source.run);
  const auto path = config_.directory + "/" + target_.file;
  if (kind_ == job_kind::build) {
    for (const auto* read : {&sources_, &updated_})
      if (auto sound = verify_sources(*read, cancel); !sound) return sound.error();
    const auto any = write(path, built, cancel);
    if (any ? !is_spill(target_.file) : any.error().code == ec::storage_full) delete_graph_checkpoints(config_.directory);
    if (!any) return any.error();
    if (!*any) return built;
  }
  if (kind_ == job_kind::save) {
    // A failure costs only time at the next load.
    static_cast<void>(write_index_file(*sources_.front().run->file(), config_.indexes, cancel));
    return built;
  }
  if (kind_ == job_kind::pack) {
    auto packed = pack(cancel);
    if (!packed) return packed.error();
    if (!*packed) return built;
    built.file = std::move(*packed);
  } else if (kind_ != job_kind::index) {
    auto opened = open_segment(path, config_.key, config_.measure, config_.dimension, config_.vectors_as, config_.spaces, config_.blocks);
    const bool unusable = !opened && (opened.error().code == ec::corrupt_data || opened.error().code == ec::not_found);
    if (unusable && kind_ != job_kind::build) sources_.front().run->file()->mapping().guard().mark_damaged();
    if (!opened) return opened.error();
    built.file = std::move(*opened);
  }
  const auto& file = built.file ? *built.file : *sources_.front().run->file();
  try {
    // Otherwise the first sparse search after each merge would wait for them.
    const work_limit until_cancelled(work_limit::time_point::max(), cancel);
    if (const auto* lists = file.sparse()) lists->complete();
    for (const auto& space : file.spaces())
      if (const auto* lists = space->sparse()) lists->complete();
  } catch (const work_stopped&) {
    return failure(ec::shutting_down);
  }
  if (auto declared = declare_indexes(file, cancel); !declared) return declared.error();
  if (kind_ == job_kind::build)
    if (auto sound = verify_or_discard(sources_, path, cancel); !sound) return sound.error();
  if (is_spill(target_.file)) file.drop_pages();
  return built;
}

}  // namespace waggle
