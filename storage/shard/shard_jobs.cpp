// Turns the plan for a shard's runs into its next job.
#include <algorithm>
#include <cstdio>
#include <utility>

#include "storage/segment/segment_writer.hpp"
#include "storage/shard/seal_policy.hpp"
#include "storage/shard/shard_core.hpp"
#include "storage/shard/space_indexes.hpp"
#include "storage/shard/spill.hpp"

namespace waggle {
namespace {

/// "00000000000000ff-0000000000000fff-12-m16-e200.segment": unique within a shard by the third number, which only
/// grows.
std::string file_name(const seq_range& range, std::uint64_t number, const hnsw_params& graph) {
  char name[96];
  std::snprintf(name, sizeof name, "%016llx-%016llx-%llu", static_cast<unsigned long long>(range.first.value),
                static_cast<unsigned long long>(range.last.value), static_cast<unsigned long long>(number));
  return name + segment_ending(graph);
}

}  // namespace

bool writes_paged_files(const shard_config& config) { return config.blocks != nullptr; }

std::optional<build_job> shard_core::next_job(bool new_files, write_pace pace) {
  if (job_out_) return std::nullopt;
  std::optional<build_job> job;
  if (new_files) job = next_build(carried_ ? write_pace::forced : pace);
  if (!job) {
    const auto lacks_indexes = [this](const unit& u) {
      return !u.file.empty() && !u.run->values().has_declared(config_.indexes);
    };
    const auto u = std::find_if(units_.begin(), units_.end(), [&](const unit& one) {
      // A file that lacks its codes has to be built again; reopening it would never end.
      return (is_opened_otherwise(one) || lacks_indexes(one)) && opens_as_wanted(*one.run->file());
    });
    if (u != units_.end())
      job = build_job(is_opened_otherwise(*u) ? job_kind::reopen : job_kind::index, config_, {u->file, u->range},
                      {{u->run, u->rows}});
  }
  job_out_ = job.has_value();
  return job;
}

shard_outline shard_core::outline() const {
  shard_outline shard{{}, config_.bounds, live_.bytes / std::max<std::uint64_t>(live_.rows, 1), false, disk_full_};
  shard.runs.reserve(units_.size() + 1);
  const auto* packed = packed_tail();
  for (const auto& u : units_) {
    if (&u == packed) break;
    auto& run = shard.runs.emplace_back();
    run.rows = u.rows;
    run.live = u.live();
    run.updated = u.updates != nullptr;
    run.pinned = u.incomplete || u.reserves || run.updated;
    if (u.reserves) {
      run.sealed = true;  // it is no backlog
    } else if (!u.file.empty()) {
      const auto* file = u.run->file();
      const bool other_graph = is_outdated(u);
      run.sealed = !is_spill(u.file);
      run.outdated = other_graph || has_outdated_terms(u) || !opens_as_wanted(*file) || lacks_trailer(u) ||
                     u.run->as_sealed()->rewrite_requested();
      run.linked = !other_graph && (file->graph() || state_of_spaces(*file, config_).any_graph);
    } else {
      run.heap_bytes = u.run->bytes().total();
      shard.may_spill = true;
    }
  }
  shard.runs.push_back({false, active_unit_.rows, active_unit_.live()});
  if (packed != nullptr) {
    shard.runs.back().rows += packed->rows;
    shard.runs.back().live += packed->live();
  }
  shard.may_spill = shard.may_spill && !carried_ && spills_free_memory(config_);
  if (carried_) shard.bounds.step_rows = shard.bounds.segment_rows_max;  // a carried graph is of use only as a whole
  return shard;
}

bool shard_core::must_rewrite_updates(const shard_outline& shard) const {
  return rewrites_updates_ || needs_updated_runs(shard.runs, shard.bounds);
}

bool shard_core::has_build_at(write_pace pace) const {
  const auto shard = outline();
  return must_rewrite_updates(shard) || plan_job(shard, pace).has_value();
}

/// One merge from the first updated segment to the last reserved range keeps all links. Where that would be too large,
/// the first range gets a segment of its own, and the others lend theirs.
build_job shard_core::build_of_updates(const shard_outline& shard) {
  auto first = std::ranges::find_if(units_, [](const unit& u) { return u.updates != nullptr; });
  auto last = std::find_if(units_.rbegin(), units_.rend(), [](const unit& u) { return u.reserves; }).base();
  std::size_t live = 0;
  for (auto u = first; u != last; ++u) live += u->live();
  if (live > config_.bounds.segment_rows_max || std::ranges::any_of(first, last, &unit::incomplete)) {
    first = std::ranges::find_if(units_, &unit::reserves);
    last = first + 1;
  }
  std::vector<build_job::source> sources, updated;
  for (auto u = units_.begin(); u != units_.end(); ++u)
    if (const bool is_source = u >= first && u < last; is_source || u->updates)
      (is_source ? sources : updated).push_back({u->run, u->rows, shard.runs[u - units_.begin()].linked});
  const seq_range range{first->range.first, std::prev(last)->range.last};
  build_job job(job_kind::build, config_, {file_name(range, ++files_made_, config_.hnsw), range}, std::move(sources));
  job.take_updated_rows_from(std::move(updated));
  return job;
}

std::optional<build_job> shard_core::next_build(write_pace pace) {
  const auto shard = outline();
  const auto plan = plan_job(shard, pace);
  if (must_rewrite_updates(shard) && !(disk_full_ && plan)) return build_of_updates(shard);
  if (!plan) return std::nullopt;
  auto [first, last] = plan->runs;
  if (last == shard.runs.size()) {
    freeze();
    last = units_.size();
  }
  std::vector<build_job::source> sources, lenders;
  for (std::size_t i = 0; i < last; ++i) {
    const auto& run = shard.runs[std::min(i, shard.runs.size() - 1)];
    if (i >= first)
      sources.push_back({units_[i].run, units_[i].rows, run.linked});
    else if (!plan->spills && run.linked && 2 * run.live < run.rows)
      lenders.push_back({units_[i].run, run.rows, true});
  }
  const seq_range range{units_[first].range.first, units_[last - 1].range.last};
  auto target = plan->spills ? spill_of(range) : segment_ref{file_name(range, ++files_made_, config_.hnsw), range};
  auto config = config_;
  config.bounds.graph_rows_min = plan->graph_rows_min;
  build_job job(job_kind::build, std::move(config), std::move(target), std::move(sources));
  job.begin_with(carried_);
  job.borrow_links_from(std::move(lenders));
  job.keep_rows_deleted_after(last_seq_);
  return job;
}

}  // namespace waggle
