#include "storage/shard/shard_core.hpp"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <functional>
#include <limits>

#include "storage/segment/segment_writer.hpp"
#include "storage/shard/ef_choice.hpp"
#include "storage/shard/recall_sampler.hpp"
#include "storage/shard/space_indexes.hpp"
#include "storage/shard/spill.hpp"

namespace waggle {
namespace {

bool overlap(const seq_range& a, const seq_range& b) { return a.first <= b.last && b.first <= a.last; }

/// The number in a file's name; 0 when it was not made by `next_build`.
std::uint64_t file_number(std::string_view name) {
  constexpr std::size_t number_at = 2 * 17;
  std::uint64_t number = 0;
  if (name.size() > number_at) std::from_chars(name.data() + number_at, name.data() + name.size(), number);
  return number;
}

std::uint64_t row_bytes(const row_fields& r) {
  return r.id.size() + r.payload.size() + r.vector.size_bytes() + r.sparse.indices.size_bytes() +
         r.sparse.values.size_bytes() + r.vectors.named_bytes();
}

bool is_dead(const row_run& run, std::size_t row) {
  const auto s = run.stretch_at(row);
  return s.deleted_at(row - s.first) != 0;
}

}  // namespace

shard_core::shard_core(shard_config config)
    : config_(std::move(config)),
      choice_(std::make_shared<ef_choice>(config_.sampler ? config_.sampler->target() : 0)) {
  start_active();
}

std::shared_ptr<mutable_segment> shard_core::new_run() const {
  return std::make_shared<mutable_segment>(config_.measure, config_.dimension, config_.bounds.seal_rows, default_column_, config_.analysis);
}

void shard_core::start_active() {
  active_ = new_run();
  const seq_no first(last_row_.value + 1);
  active_unit_ = unit{active_, {}, {first, first}, 0, 0};
}

void shard_core::set_analysis(text_analysis analysis) {
  const bool same_terms = analysis.indexes_like(config_.analysis);
  config_.analysis = std::move(analysis);
  if (same_terms) return;
  freeze();
  start_active();
}

bool shard_core::active_is_full() const {
  return active_->full() || active_->bytes().total() >= config_.bounds.seal_bytes;
}

shard_core::opened shard_core::open(shard_config config, std::vector<segment_ref> refs, const file_opener& opener) {
  opened out{shard_core(std::move(config)), {}, {}};
  auto& core = out.core;
  std::sort(refs.begin(), refs.end(), [](const auto& a, const auto& b) { return a.range < b.range; });
  for (auto& ref : refs) {
    core.files_made_ = std::max(core.files_made_, file_number(ref.file));
    core.last_seq_ = std::max(core.last_seq_, ref.range.last);
    const auto& c = core.config_;
    auto file = [&]() -> result<std::shared_ptr<const segment>> {
      if (opener) return opener(ref);
      auto read = open_segment(c.directory + "/" + ref.file, c.key, c.measure, c.dimension, c.vectors_as, c.spaces, c.blocks);
      if (!read) return read.error();
      return std::shared_ptr<const segment>(std::move(*read));
    }();
    if (!file) {
      out.rejected.push_back({std::move(ref), file.error()});
    } else if ((*file)->header().range != ref.range) {
      out.rejected.push_back({std::move(ref), corrupt_segment("header", "range differs from the record")});
    } else if (!core.units_.empty() && overlap(core.units_.back().range, ref.range)) {
      out.rejected.push_back({std::move(ref), corrupt_segment("header", "range overlaps another segment")});
    } else {
      core.adopt(std::move(ref), std::move(*file));
    }
  }
  core.last_row_ = core.last_seq_;
  core.start_active();
  out.missing = core.missing_ranges();
  return out;
}

open_segments shard_core::open_files() const {
  open_segments files;
  for (const auto& u : units_)
    if (!u.file.empty()) files[u.file] = static_cast<const sealed_run&>(*u.run).shared_file();
  return files;
}

void shard_core::adopt(segment_ref ref, std::shared_ptr<const segment> file) {
  const auto rows = file->rows();
  units_.push_back(sealed_unit(std::move(ref), std::move(file), nullptr));
  const auto& run = *units_.back().run;
  if (!run.file()->spaces().empty()) return count_live_rows(units_.back(), true);
  live_.rows += rows, live_.bytes += run.file()->row_bytes();
  const auto* text = run.file()->text();
  for (std::uint32_t i = 0; text && i < rows; ++i) live_.text_length += text->length(i), live_.text_rows += text->length(i) != 0;
}

std::vector<seq_range> shard_core::missing_ranges() const {
  std::vector<seq_range> missing;
  std::uint64_t next = 1;
  for (const auto& u : units_) {
    if (u.range.first.value > next) missing.push_back({seq_no(next), seq_no(u.range.first.value - 1)});
    next = u.range.last.value + 1;
  }
  if (next <= last_seq_.value) missing.push_back({seq_no(next), last_seq_});
  return missing;
}

void shard_core::count_row(const row_run& run, std::size_t row, bool added) {
  const auto length = run.text_length(row);
  const auto bytes = row_bytes(run.keys(row));
  if (added) {
    live_.rows += 1, live_.bytes += bytes, live_.text_length += length, live_.text_rows += length != 0;
  } else {
    live_.rows -= 1, live_.bytes -= bytes, live_.text_length -= length, live_.text_rows -= length != 0;
  }
}

void shard_core::count_live_rows(const unit& u, bool added) {
  for (std::size_t row = 0; row < u.rows; ++row)
    if (!is_dead(*u.run, row)) count_row(*u.run, row, added);
}

result<void> shard_core::insert(row&& r) {
  if (!r.data.vector.empty() && r.data.vector.size() != config_.dimension) return failure(ec::dimension_mismatch);
  if (r.seq <= last_row_ || r.seq <= published_) return failure::internal("insert: seq does not ascend");
  if (r.data.vector.empty() && active_->has_default_column()) {
    default_column_ = false;
    freeze();
    start_active();
  }
  last_row_ = r.seq;
  last_seq_ = std::max(last_seq_, r.seq);
  if (r.data.expires_ms != 0) note_end(r.seq, r.data.expires_ms);
  active_->append(std::move(r), config_.indexes);
  ++active_unit_.rows;
  count_row(*active_, active_unit_.rows - 1, true);
  if (active_is_full()) freeze();
  return {};
}

void shard_core::freeze() {
  tail_is_open_ = false;
  if (active_unit_.rows == 0) return;
  active_unit_.range.last = last_row_;
  units_.push_back(std::move(active_unit_));
  start_active();
}

shard_core::unit* shard_core::unit_holding(seq_no seq) {
  if (seq >= active_unit_.range.first) return &active_unit_;
  const auto after =
      std::upper_bound(units_.begin(), units_.end(), seq, [](seq_no s, const unit& u) { return s < u.range.first; });
  if (after == units_.begin()) return nullptr;
  unit& u = *std::prev(after);
  return seq <= u.range.last ? &u : nullptr;
}

void shard_core::mark(unit& u, std::size_t row, seq_no at) {
  u.run->mark_deleted(row, at.value);
  ++u.dead;
  count_row(*u.run, row, false);
  last_seq_ = std::max(last_seq_, at);
}

bool shard_core::remove(seq_no victim, seq_no at) {
  const auto [u, row] = find_row(victim);
  if (!u || is_dead(*u->run, row)) return false;
  mark(*u, row, at);
  live_.lost -= lost_.erase(victim);
  return true;
}

result<void> shard_core::erase(seq_no victim, seq_no at) {
  if (at <= published_) return failure::internal("erase: a view as of that seq is already published");
  if (hidden_.erase(victim) != 0) {
    last_seq_ = std::max(last_seq_, at);
    return {};
  }
  if (!remove(victim, at)) return failure(ec::not_found);
  return {};
}

bool shard_core::tombstone(seq_no victim, seq_no at) {
  assert(published_ == seq_no() && at != seq_no());
  return remove(victim, at);
}

std::vector<seq_no> shard_core::retain(seq_range range, std::span<const seq_no> live, seq_no at) {
  assert(published_ == seq_no() && at != seq_no());
  std::vector<seq_no> absent;
  auto next = std::lower_bound(live.begin(), live.end(), range.first);
  const auto visit = [&](unit& u) {
    if (!overlap(u.range, range)) return;
    for (std::size_t row = 0; row < u.rows; ++row) {
      const auto seq = u.run->keys(row).seq;
      if (seq < range.first || seq > range.last || seq > u.range.last) continue;  // `lay_over` takes only live updates
      while (next != live.end() && *next < seq) absent.push_back(*next++);
      const bool stays = next != live.end() && *next == seq;
      if (stays) ++next;
      if (!stays && !is_dead(*u.run, row)) mark(u, row, at);
    }
  };
  for (auto& u : units_) visit(u);
  if (active_unit_.rows != 0) active_unit_.range.last = last_row_;
  visit(active_unit_);
  for (; next != live.end() && *next <= range.last; ++next) absent.push_back(*next);
  return absent;
}

result<void> shard_core::restore_rows(seq_range range, std::vector<row>&& rows) {
  const auto refuse = [](const char* why) { return failure::internal(std::string("restore_rows: ") + why); };
  if (range.first > range.last || range.last >= active_unit_.range.first)
    return refuse("range is not behind the newest rows");
  for (const auto& u : units_)
    if (overlap(u.range, range)) return refuse("range overlaps rows that are there");
  seq_no before(range.first.value - 1);
  for (const auto& r : rows) {
    if (!r.data.vector.empty() && r.data.vector.size() != config_.dimension) return failure(ec::dimension_mismatch);
    if (r.data.vector.empty()) default_column_ = false;
    if (r.seq <= before || r.seq > range.last) return refuse("rows do not ascend within the range");
    before = r.seq;
  }
  if (rows.empty()) return {};
  std::vector<unit> restored;
  std::shared_ptr<mutable_segment> run;
  for (auto& r : rows) {
    if (!run || run->full() || run->bytes().total() >= config_.bounds.seal_bytes) {
      const auto first = restored.empty() ? range.first : seq_no(restored.back().range.last.value + 1);
      run = new_run();
      restored.push_back({run, {}, {first, first}, 0, 0});
    }
    auto& u = restored.back();
    u.range.last = r.seq;
    run->append(std::move(r));
    count_row(*run, u.rows++, true);
  }
  restored.back().range.last = range.last;
  const auto place = std::upper_bound(units_.begin(), units_.end(), range.first,
                                      [](seq_no s, const unit& u) { return s < u.range.first; });
  units_.insert(place, std::make_move_iterator(restored.begin()), std::make_move_iterator(restored.end()));
  return {};
}

bool shard_core::lives(seq_no seq) {
  const auto [u, row] = find_row(seq);
  return u && !is_dead(*u->run, row);
}

void shard_core::note_end(seq_no row, std::int64_t at_ms) {
  constexpr std::size_t looks_from = 1024;
  if (ends_.size() >= looks_from + 2 * ends_after_look_) {
    std::erase_if(ends_, [this](const auto& end) { return !lives(end.second); });
    std::make_heap(ends_.begin(), ends_.end(), std::greater<>());
    ends_after_look_ = ends_.size();
  }
  ends_.emplace_back(at_ms, row);
  std::push_heap(ends_.begin(), ends_.end(), std::greater<>());
}

void shard_core::ends(seq_no row, std::int64_t at_ms) {
  if (lives(row))
    note_end(row, at_ms);
  else
    hidden_.insert(row);
}

bool shard_core::hide_ended(std::int64_t now_ms) {
  bool any = false;
  while (next_end_ms() <= now_ms) {
    const auto row = ends_.front().second;
    std::pop_heap(ends_.begin(), ends_.end(), std::greater<>());
    ends_.pop_back();
    // Views of before go on showing it, but for the newest.
    if (!remove(row, last_seq_)) continue;
    hidden_.insert(row);
    any = true;
  }
  return any;
}

std::int64_t shard_core::next_end_ms() const {
  return ends_.empty() ? std::numeric_limits<std::int64_t>::max() : ends_.front().first;
}

bool shard_core::is_outdated(const unit& u) const {
  if (!u.file.empty() && state_of_spaces(*u.run->file(), config_).outdated) return true;
  const auto* graph = u.file.empty() ? nullptr : u.run->file()->graph();
  if (!graph) return is_spill(u.file);
  // Files of earlier versions don't say it in their names.
  return u.file.find("-m") == u.file.npos ? graph->m != config_.hnsw.m : !u.file.ends_with(segment_ending(config_.hnsw));
}

bool shard_core::is_opened_otherwise(const unit& u) const {
  const auto* file = u.run->file();
  return !u.file.empty() && (file->is_cold() || has_other_codes(*file, config_) || (file->paged() != nullptr) != (config_.blocks && file->header().has_trailer));
}

bool shard_core::lacks_trailer(const unit& u) const { return !u.file.empty() && writes_paged_files(config_) && !u.run->file()->header().has_trailer; }

bool shard_core::has_outdated_terms(const unit& u) const {
  const auto* analysis = u.run->analysis();
  return analysis && !analysis->indexes_like(config_.analysis);
}

bool shard_core::opens_as_wanted(const segment& file) const {
  // A paged file has only the codes that it was written with.
  if (config_.blocks && file.header().has_trailer) return !file.paged() || !has_other_codes(file, config_);
  return file.opens_as(config_.vectors_as) && !state_of_spaces(file, config_).lacks_codes;
}

shard_view::space_views shard_core::views_of_spaces(const std::vector<shard_view::part>& parts) {
  struct collected {
    std::string_view name;
    vector_layout layout;
    std::vector<shard_view::part> parts;
  };
  std::vector<collected> all;
  const auto of = [&all](std::string_view name, const vector_layout& layout) -> std::vector<shard_view::part>& {
    const auto at = std::find_if(all.begin(), all.end(), [&](const collected& one) { return one.name == name && one.layout == layout; });
    return at != all.end() ? at->parts : all.emplace_back(collected{name, layout, {}}).parts;
  };
  const bool columns = std::all_of(parts.begin(), parts.end(), [](const auto& part) { return part.rows->has_default_column(); });
  for (const auto& part : parts) {
    if (!columns) {
      auto& with_default = of("", default_layout(config_.measure, config_.dimension));
      if (part.rows->has_default_column()) with_default.push_back(part);
    }
    for (const auto& space : part.rows->spaces())
      of(space.name, space.layout).push_back({{part.rows, space.rows}, space.count, space.count - space.rows->deleted_count(), part.outdated});
  }
  shard_view::space_views views;
  for (auto& [name, layout, own] : all) {
    auto ef_search = config_.hnsw.ef_search;
    for (const auto& declared : config_.spaces)
      if (declared.name == name) ef_search = declared.hnsw.ef_search;
    walk_lessons lessons{nullptr, config_.sampler};
    if (ef_search == 0 && is_default_space(name, layout)) {
      lessons.choice = choice_;
    } else if (ef_search == 0) {
      auto& choice = space_choices_[std::string(name)];
      if (!choice) choice = std::make_shared<ef_choice>(config_.sampler ? config_.sampler->target() : 0);
      lessons.choice = choice;
    }
    shard_view::totals live;
    for (const auto& part : own) live.rows += part.live;
    views.push_back({std::string(name), layout,
                     std::make_shared<const shard_view>(layout.measure, layout.dimension, ef_search, last_seq_, std::move(own), live, run_bytes{}, std::move(lessons))});
  }
  return views;
}

std::shared_ptr<const shard_view> shard_core::publish() {
  std::vector<shard_view::part> parts;
  parts.reserve(units_.size() + 1);
  for (const auto& u : units_)
    if (u.rows != 0) parts.push_back({u.run, u.rows, u.live(), is_outdated(u) || is_opened_otherwise(u) || has_outdated_terms(u) || lacks_trailer(u), u.reserves});
  if (active_unit_.rows != 0) parts.push_back({active_, active_unit_.rows, active_unit_.live()});
  published_ = last_seq_;
  walk_lessons lessons{config_.hnsw.ef_search == 0 ? choice_ : nullptr, config_.sampler};
  auto spaces = views_of_spaces(parts);
  return std::make_shared<const shard_view>(config_.measure, config_.dimension, config_.hnsw.ef_search, last_seq_,
                                            std::move(parts), live_, memory(), std::move(lessons), std::move(spaces), config_.analysis);
}

void shard_core::carry_graph(std::vector<std::string> pieces) {
  carried_ = std::make_shared<const std::vector<std::string>>(std::move(pieces));
  freeze();
}

void shard_core::install(built_segment built) {
  job_out_ = disk_full_ = false;
  if (built.kind == job_kind::index || built.kind == job_kind::save) return;
  if (built.kind == job_kind::build) carried_.reset();
  // A build that was given up may still arrive: it counts only while its sources are where they were.
  const auto same = [](const unit& u, const auto& source) { return u.run == source; };
  const auto first = std::search(units_.begin(), units_.end(), built.sources.begin(), built.sources.end(), same);
  if (first == units_.end()) {
    const bool in_use = std::any_of(units_.begin(), units_.end(), [&](const unit& u) { return u.file == built.ref.file; });
    if (built.file && !in_use && built.kind == job_kind::build) obsolete_.push_back(built.ref.file);
    return;
  }
  const auto last = first + static_cast<std::ptrdiff_t>(built.sources.size());
  for (auto u = first; u != last; ++u)
    if (!u->file.empty() && u->file != built.ref.file) obsolete_.push_back(u->file);
  if (std::ranges::any_of(first, last, &unit::reserves)) return install_updates(first, last, built);
  if (!built.file) {
    units_.erase(first, last);
    return;
  }
  auto made = sealed_unit(built.ref, built.file, first->updates);  // a file with updates is only opened again
  for (auto u = first; u != last; ++u) carry_over_deletes(*u, made);
  const auto* analysis = made.run->analysis();
  const auto analysed_otherwise = [analysis](const unit& u) { return u.run->analysis() && !u.run->analysis()->indexes_like(*analysis); };
  if (analysis && std::any_of(first, last, analysed_otherwise)) {  // the lengths of the texts may differ
    for (auto u = first; u != last; ++u) count_live_rows(*u, false);
    count_live_rows(made, true);
  }
  const auto place = units_.erase(first, last);
  units_.insert(place, std::move(made));
}

void shard_core::carry_over_deletes(const unit& from, unit& to) {
  const auto seqs = to.run->file()->seqs();
  auto next = seqs.begin();
  for_each_stretch(*from.run, from.rows, [&](const row_run::stretch& s, std::size_t n) {
    for (std::size_t i = 0; i < n; ++i) {
      const auto at = s.deleted_at(i);
      if (at == 0) continue;
      next = std::lower_bound(next, seqs.end(), s.seqs[i]);
      if (next == seqs.end() || *next != s.seqs[i]) continue;  // dead before the build read it
      to.run->mark_deleted(static_cast<std::size_t>(next - seqs.begin()), at);
      ++to.dead;
    }
  });
}

shard_manifest shard_core::manifest() const {
  shard_manifest out;
  for (const auto& u : units_)
    if (!u.file.empty()) out.segments.push_back({u.file, u.range});
  out.obsolete = obsolete_;
  return out;
}

void shard_core::forget_obsolete(std::span<const std::string> files) {
  std::erase_if(obsolete_, [&](const auto& f) { return std::find(files.begin(), files.end(), f) != files.end(); });
}

run_bytes shard_core::memory() const {
  run_bytes bytes = active_->bytes();
  for (const auto& u : units_) bytes += u.run->bytes();
  bytes.index += active_->shared_index_bytes();
  for (const auto& u : units_) bytes.index += u.run->shared_index_bytes();
  return bytes;
}

}  // namespace waggle
