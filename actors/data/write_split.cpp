#include "actors/data/write_split.hpp"

#include <map>

#include "actors/data/collection_reader.hpp"
#include "storage/apply/graph_header.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle {
namespace {

class splitter {
 public:
  splitter(std::uint32_t shards, std::uint32_t source_shards) : shards_(shards), source_shards_(source_shards) {}

  void operator()(upsert_points_op& op) {
    std::map<std::uint32_t, upsert_points_op> parts;
    for (auto& p : op.points) {
      const auto s = shard_of(p.id.str(), shards_).value;
      item(s);
      parts[s].points.push_back(std::move(p));
    }
    for (auto& [s, part] : parts) at(s).ops.push_back(std::move(part));
  }
  void operator()(replace_text_op& op) {
    const auto s = shard_of(op.parent, shards_).value;
    for (std::size_t i = 0; i < op.points.size(); ++i) item(s);
    at(s).ops.push_back(std::move(op));
  }
  void operator()(document_op& op) {
    const auto s = shard_of(op.id, shards_).value;
    for (std::size_t i = 0; i < op.items(); ++i) item(s);
    at(s).ops.push_back(std::move(op));
  }
  void operator()(drop_replaced_op& op) { at(shard_of(op.parent, shards_).value).ops.push_back(std::move(op)); }
  void operator()(delete_points_op& op) {
    std::map<std::uint32_t, delete_points_op> parts;
    for (std::size_t i = 0; i < op.ids.size(); ++i) {
      const auto s = shard_of(op.ids[i], shards_).value;
      item(s);
      parts[s].ids.push_back(std::move(op.ids[i]));
      if (i < op.only_versions.size()) parts[s].only_versions.push_back(op.only_versions[i]);
    }
    for (auto& [s, part] : parts) at(s).ops.push_back(std::move(part));
  }
  void operator()(update_point_op& op) {
    const auto s = shard_of(op.id, shards_).value;
    item(s);
    at(s).ops.push_back(std::move(op));
  }
  void operator()(set_expiry_op& op) {
    const auto s = shard_of(op.id, shards_).value;
    item(s);
    at(s).ops.push_back(std::move(op));
  }
  void operator()(patch_payloads_op& op) {
    std::map<std::uint32_t, patch_payloads_op> parts;
    split_patch(op, parts);
    for (auto& [s, part] : parts) at(s).ops.push_back(std::move(part));
  }
  void operator()(copy_points_op& op) {
    std::map<std::pair<std::uint32_t, std::uint32_t>, copy_points_op> parts;
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<std::size_t>> places;
    for (auto& id : op.ids) {
      const auto to = shard_of(id, shards_).value, from = shard_of(id, source_shards_).value;
      places[{to, from}].push_back(items_++);
      auto& part = parts[{to, from}];
      part.source = op.source;
      part.source_shard = shard_id(from);
      part.remove = op.remove;
      part.ids.push_back(std::move(id));
    }
    for (auto& [where, part] : parts) {
      at(where.first).ops.push_back(std::move(part));
      for (const auto place : places[where]) at(where.first).items.push_back(place);
    }
  }
  void operator()(filter_write_op& op) {
    // Of two writes to a distributed collection, only the one that has shard 0 locks the others: they cannot deadlock.
    const filter_write_op blank{op.what, op.attempt, op.round};
    std::vector<filter_write_op> parts(op.what == filter_write_op::action::lock ? 1u : shards_, blank);
    split_patch(op, parts);
    for (std::uint32_t s = 0; s < parts.size(); ++s) {
      // In an annex, it has come with its receipt.
      if (op.what == filter_write_op::action::commit && op.ids.empty()) parts[s].ids.push_back(encode_commit_receipt({op.attempt, op.round, s, shards_}));
      at(s).ops.push_back(std::move(parts[s]));
    }
  }
  void operator()(create_snapshot_op& op) {
    for (std::uint32_t s = 0; s < shards_; ++s) at(s).ops.push_back(op);
  }
  void operator()(delete_snapshot_op& op) {
    for (std::uint32_t s = 0; s < shards_; ++s) at(s).ops.push_back(op);
  }
  void operator()(restore_snapshot_op& op) {
    for (std::uint32_t s = 0; s < shards_; ++s) at(s).ops.push_back(op);
  }
  template <class Op>
  void operator()(Op& op) {
    at(0).ops.push_back(std::move(op));
  }

  /// Gives the request an entry even where there is nothing to do, and leaves the items in the order of the outcome.
  void as_found(const operation& nothing) {
    for (auto& [s, part] : parts_) part.items.clear();
    if (parts_.empty()) at(0).ops.push_back(nothing);
  }

  sharded_write take() {
    sharded_write out;
    for (auto& [s, part] : parts_) {
      out.parts.push_back({shard_id(s), std::move(part.ops)});
      out.places.insert(out.places.end(), part.items.begin(), part.items.end());
    }
    return out;
  }

 private:
  /// Gives each shard its ids, their expected versions and the patch.
  template <class Op, class Parts>
  void split_patch(Op& op, Parts& parts) {
    for (std::size_t i = 0; i < op.ids.size(); ++i) {
      const auto s = shard_of(op.ids[i], shards_).value;
      item(s);
      if (parts[s].ids.empty()) parts[s].patch = op.patch;
      parts[s].ids.push_back(std::move(op.ids[i]));
      if (i < op.only_versions.size()) parts[s].only_versions.push_back(op.only_versions[i]);
      if constexpr (requires { op.payloads; })
        if (i < op.payloads.size()) parts[s].payloads.push_back(std::move(op.payloads[i]));
    }
  }
  struct part {
    std::vector<operation> ops;
    std::vector<std::size_t> items;  ///< places of its item outcomes
  };
  part& at(std::uint32_t s) { return parts_[s]; }
  void item(std::uint32_t s) { at(s).items.push_back(items_++); }
  std::uint32_t shards_, source_shards_;
  std::size_t items_ = 0;  ///< item outcomes of the whole command so far
  std::map<std::uint32_t, part> parts_;
};

}  // namespace

sharded_write split_write(write_command&& command, std::uint32_t shard_count) {
  splitter split(shard_count, command.source_shards);
  for (auto& op : command.ops) std::visit(split, op);
  if (command.by_filter && !command.request_key.empty()) split.as_found(delete_points_op{});
  return split.take();
}

void add_idle_shards(sharded_write& split, std::uint32_t shard_count) {
  for (std::uint32_t s = 0; s < shard_count; ++s)
    if (s == split.parts.size() || split.parts[s].shard.value != s)
      split.parts.insert(split.parts.begin() + s, shard_ops{shard_id(s), {delete_points_op{}}});
}

void restore_order(write_outcome& outcome, const std::vector<std::size_t>& places) {
  const auto reorder = [&](auto& list) {
    if (list.size() != places.size()) return;  // kept without ids, or refused
    auto ordered = list;
    for (std::size_t i = 0; i < places.size(); ++i) ordered[places[i]] = std::move(list[i]);
    list = std::move(ordered);
  };
  reorder(outcome.items);
  reorder(outcome.ids);
}

bool begins_restore(const std::vector<operation>& ops) {
  for (const auto& op : ops) {
    if (const auto* task = std::get_if<snapshot_task_op>(&op)) return task->what == snapshot_task_op::action::restore;
    if (const auto* staged = std::get_if<filter_write_op>(&op)) return staged->may_lock();
  }
  return false;
}

bool grows(const std::vector<operation>& ops) {
  const bool of_graph = !ops.empty() && std::holds_alternative<commit_graph_op>(ops.front());
  for (const auto& op : ops) {
    const auto* upsert = of_graph ? std::get_if<upsert_points_op>(&op) : nullptr;
    if (upsert && upsert->points.size() == 1 && upsert->points.front().id.str() == graph_header_id) continue;
    if (const auto* text = std::get_if<replace_text_op>(&op); text && text->points.empty()) continue;
    if (const auto* document = std::get_if<document_op>(&op); document && document->chunks.empty()) continue;
    if (const auto* staged = std::get_if<filter_write_op>(&op); staged && staged->patch.empty() && staged->payloads.empty()) continue;
    if (const auto* task = std::get_if<snapshot_task_op>(&op); task && task->what == snapshot_task_op::action::freeing_step) continue;
    if (!holds_one_of<delete_points_op, delete_collection_op, delete_snapshot_op, shard_terms_op, commit_graph_op, precondition_op, replace_collection_op,
                      deleted_collection_op>(op))
      return true;
  }
  return false;
}

}  // namespace waggle
