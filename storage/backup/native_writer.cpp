#include "storage/backup/native_writer.hpp"

#include <algorithm>

#include "base/limits.hpp"
#include "base/log.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/collection_settings.hpp"
#include "storage/backup/native_output.hpp"
#include "storage/backup/points_root.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle {
namespace {
class native_writer {
 public:
  native_writer(const tenant_view& view, const graph_source& graphs, packed_output& out, const work_watch& watch)
      : view_(view), graphs_(graphs), out_(out, watch) {}

  result<void> begin(const backup_record& about, const native_base* base, bool new_vector_kinds, bool documents) {
    std::string text;
    json_writer w(text);
    w.begin_object();
    write_backup_members(w, about);
    if (base) w.member("base_checksum", base->checksum);
    w.member("taken_ms", view_.now_ms()).end_object();
    return out_.begin(documents ? native::version_with_documents : new_vector_kinds ? native::version_with_vectors : graphs_ ? native::version_with_graphs : native::first_version, text);
  }

  result<void> write(const viewed_collection& one, const native_base* base) {
    const auto& name = one.record.config.name;
    const auto now = progress_of(view_, one.record);
    if (!now) return unreadable(name, now.error());
    std::optional<std::vector<changed_point>> changed;
    const native::file::section* before = nullptr;
    if (base) {
      const auto found = std::ranges::find_if(base->sections, [&now](const auto& s) { return s.at.collection == now->collection; });
      if (found != base->sections.end()) before = &*found;
    }
    if (before) {
      auto since = changes_since(view_, one, *now, before->at);
      if (!since) return unreadable(name, since.error());
      changed = std::move(*since);
    }
    if (auto begun = begin_collection(one, *now, changed ? &before->at : nullptr); !begun) return begun;
    if (auto written = changed ? write_changes(one.record, *changed) : write_all(one); !written) return written;
    if (graphs_ && !changed && one.lost == 0 && !one.record.spread && one.points >= limits::graph_rows_min)
      for (std::uint32_t shard = 0; shard < one.record.config.shard_count; ++shard)
        if (auto written = write_graph(one.record, shard_id(shard)); !written) return written;
    return out_.end_collection(one.points);
  }

  result<void> end() { return out_.end(); }

 private:
  result<void> begin_collection(const viewed_collection& one, const native::progress& now, const native::progress* since) {
    std::string text;
    json_writer w(text);
    w.begin_object();
    write_collection_settings(w, one.record, one.points, "");
    const auto list = [&w](std::string_view name, const std::vector<std::uint64_t>& numbers) {
      w.key(name).begin_array();
      for (const auto n : numbers) w.value(n);
      w.end_array();
    };
    w.key("state").begin_object().member("collection", now.collection);
    list("shards", now.shards);
    if (since) list("since", since->shards);
    w.end_object().end_object();
    return out_.begin_collection(text);
  }

  result<void> write_all(const viewed_collection& one) {
    const auto& name = one.record.config.name;
    point_cursor points(view_, one.record);
    while (true) {
      const auto p = points.next();
      if (!p) return unreadable(name, p.error());
      if (!*p) break;
      if (auto added = out_.add(**p); !added) return added;
    }
    if (out_.entries() == one.points) return {};
    return unreadable(name, failure(ec::corrupt_data, "it has another number of points than its counters say"));
  }

  result<void> write_changes(const collection_record& record, std::span<const changed_point> changed) {
    while (!changed.empty()) {
      const auto some = points_in(view_, record, changed.first(std::min(record.spread ? collection_store::keys_at_once : 1, changed.size())));
      if (!some) return unreadable(record.config.name, some.error());
      for (std::size_t i = 0; i < some->size(); ++i)
        if (auto added = (*some)[i] ? out_.add(*(*some)[i]) : out_.add_gone(changed[i].id); !added) return added;
      changed = changed.subspan(some->size());
    }
    return {};
  }

  /// No backup fails for want of a graph, which can be built again. Of one that breaks off nothing is used.
  result<void> write_graph(const collection_record& record, shard_id shard) {
    graph_piece_place place{{record.owner, record.id, shard}, record.config.hnsw};
    for (std::optional<graph_piece_head::whole> graph; !graph || place.first < graph->rows;) {
      auto piece = graphs_(place);
      if (!graph && piece && piece->empty()) break;
      const auto head = piece ? head_of_graph_piece(*piece) : piece.error();
      if (!head || head->first != place.first || (graph && head->graph != *graph)) {
        log_event(log_level::warn, "backups", "a backup has a shard's points without their graph",
                  {{"tenant", to_string(record.owner)}, {"collection", to_string(record.id)},
                   {"why", piece ? "its segment was merged meanwhile" : piece.error().message + " " + piece.error().log_text}});
        break;
      }
      graph = head->graph;
      place.first = head->end;
      if (auto added = out_.add_graph({shard, std::move(*piece)}); !added) return added;
    }
    return {};
  }

  const tenant_view& view_;
  const graph_source& graphs_;
  native_output out_;
};

}  // namespace

result<void> write_native_archive(const tenant_view& view, const std::vector<const viewed_collection*>& what, const backup_record& about,
                                  const native_base* base, const graph_source& graphs, packed_output& out, const work_watch& watch) {
  native_writer writer(view, graphs, out, watch);
  const bool documents = std::ranges::any_of(what, [](const auto* one) { return one->record.schema()->stages_documents(); });
  if (auto begun = writer.begin(about, base, std::ranges::any_of(what, [](const auto* one) { return one->record.config.has_new_vector_kinds(); }), documents); !begun) return begun;
  for (const auto* one : what)
    if (auto written = writer.write(*one, base); !written) return written;
  return writer.end();
}

result<std::pair<std::uint64_t, std::string>> merkle_root_of(point_cursor& points, const work_watch& watch) {
  constexpr std::uint64_t between_looks = 1024;
  points_root root;
  while (true) {
    const auto p = points.next();
    if (!p) return p.error();
    if (!*p) break;
    root.add(**p);
    if (root.points() % 16 == 0) watch.give_way();
    if (root.points() % between_looks != 0) continue;
    watch.did(between_looks);
    if (watch.stopped()) return failure(ec::shutting_down);
  }
  watch.did(root.points() % between_looks);
  const auto count = root.points();
  return std::pair(count, root.take_hex());
}

}  // namespace waggle
