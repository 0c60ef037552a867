#include "actors/transfer/named_copy.hpp"

#include <tuple>

#include "actors/data/write_split.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/transfer/long_steps.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/settings_changes.hpp"
#include "storage/apply/vector_rules.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {
namespace {

/// What turns the points of one cursor into those of another. Blocking.
class point_difference {
 public:
  point_difference(point_cursor& wanted, point_cursor& held) : wanted_{wanted}, held_{held} {}

  bool ended() const { return wanted_.ended() && held_.ended(); }

  /// Once it has ended.
  std::string take_wanted_digest() { return wanted_digest_.take_hex(); }

  /// For the next ids. The cursors have read past them, so writing these operations does not disturb them.
  result<std::vector<operation>> next(bool has_ttl) {
    constexpr std::size_t ids_max = 512, bytes_max = std::size_t{512} << 10;
    upsert_points_op missing;
    delete_points_op surplus;
    for (std::size_t ids = 0, bytes = 0; ids < ids_max && bytes < bytes_max; ++ids) {
      if (auto read = wanted_.advance(); !read) return read.error();
      if (auto read = held_.advance(); !read) return read.error();
      if (ended()) break;
      const point *want = wanted_.head, *have = held_.head;
      wanted_.taken = want != nullptr && (have == nullptr || want->id <= have->id);
      held_.taken = have != nullptr && (want == nullptr || have->id <= want->id);
      if (wanted_.taken) wanted_digest_.add(*want);
      if (!wanted_.taken) {
        surplus.ids.push_back(have->id.str());
      } else if (!held_.taken || encode_point(seq_no{}, *want) != encode_point(seq_no{}, *have)) {
        bytes += logical_bytes(*want);
        missing.points.push_back(*want);
      }
    }
    std::vector<operation> ops;
    if (!missing.points.empty()) ops.emplace_back(upsert_points_op{});
    // The collection's TTL would give each point a new expiry.
    for (const auto& p : missing.points)
      if (p.expires_ms != 0 || has_ttl)
        ops.emplace_back(set_expiry_op{p.id.str(), static_cast<std::uint64_t>(p.expires_ms)});
    if (!ops.empty()) ops.front() = std::move(missing);
    if (!surplus.ids.empty()) ops.emplace_back(std::move(surplus));
    return ops;
  }

 private:
  struct side {
    point_cursor& points;
    const point* head = nullptr;
    bool taken = true;

    bool ended() const { return !taken && head == nullptr; }
    result<void> advance() {
      if (!taken) return {};
      const auto read = points.next();
      if (!read) return read.error();
      head = *read;
      taken = false;
      return {};
    }
  };
  side wanted_, held_;
  content_digest wanted_digest_;
};

/// What no operation changes. The number of shards is left out, because it changes no answer.
auto fixed_settings(const collection_config& config) {
  return std::tie(config.dimension, config.measure, config.embedding_provider, config.write_consistency_factor,
                  config.graph_enabled, config.vectors.default_stored_as);
}

}  // namespace

bool named_copy::can_become(const collection_record& source) const {
  auto config = copy_.config;
  if (!change_schema(config.vectors, vector_declarations(config.vectors, source.config.vectors))) return false;
  return !source.config.is_graph() && !copy_.spread && !copy_.task &&
         fixed_settings(config) == fixed_settings(source.config);
}

named_copy::reply<void> named_copy::complete(tenant_context from, const collection_record& source) {
  constexpr int repairs_max = 3;
  if (auto changed = co_await change(settings_changes(copy_, source)); !changed) co_return changed;
  for (int repairs = 0; repairs < repairs_max; ++repairs) {
    const auto wanted = co_await repair(from, source);
    if (!wanted) co_return wanted.error();
    const auto held = co_await digest();
    if (!held) co_return held.error();
    if (*held == *wanted) co_return co_await change(surplus_vectors(copy_.config.vectors, source.config.vectors));
  }
  co_return failure(ec::conflict, "The partial copy '" + copy_.config.name + "' is being written to; retry");
}

named_copy::reply<void> named_copy::change(std::vector<operation> ops) {
  if (ops.empty()) co_return result<void>();
  std::vector<shard_ops> parts(1);
  parts.front().ops = std::move(ops);
  const auto changed = co_await entries_.enter(owner_.tenant(), copy_.id, std::move(parts), true);
  if (!changed) co_return changed.error();
  co_return result<void>();
}

named_copy::reply<std::string> named_copy::repair(tenant_context from, const collection_record& source) {
  auto pin = [&] { return line_to(node_, source); };
  const auto line = co_await run_patiently(node_.rt, job_, pin);
  if (!line) co_return line.error();
  point_cursor wanted(node_.kv, from, source, *line), held(node_.kv, owner_, copy_);
  point_difference difference(wanted, held);
  auto read = [&] { return difference.next(source.ttl_seconds != 0); };
  while (!difference.ended()) {
    if (job_.stopped()) co_return failure(ec::shutting_down);
    auto ops = co_await run_patiently(node_.rt, job_, read);
    if (!ops) co_return ops.error();
    if (ops->empty()) continue;
    write_command command;
    command.ops = std::move(*ops);
    auto split = split_write(std::move(command), copy_.config.shard_count);
    const auto written = co_await entries_.enter(owner_.tenant(), copy_.id, std::move(split.parts), true);
    if (!written) co_return written.error();
  }
  co_return difference.take_wanted_digest();
}

named_copy::reply<std::string> named_copy::digest() {
  point_cursor held(node_.kv, owner_, copy_);
  content_digest so_far;
  auto read_some = [&]() -> result<bool> {
    constexpr int points_max = 4096;
    for (int points = 0; points < points_max; ++points) {
      const auto p = held.next();
      if (!p) return p.error();
      if (*p == nullptr) return false;
      so_far.add(**p);
    }
    return true;
  };
  while (!job_.stopped()) {
    const auto more = co_await run_patiently(node_.rt, job_, read_some);
    if (!more) co_return more.error();
    if (!*more) co_return so_far.take_hex();
  }
  co_return failure(ec::shutting_down);
}

named_copy::reply<void> named_copy::rename(const std::string& name, const collection_record& source) {
  auto find_unused = [&]() -> result<change_aliases_op> {
    change_aliases_op unused;
    std::string holder;
    for (const auto& alias : source.aliases) {
      const auto used = node_.kv.get(kv_family::meta, tenant_keyspace(owner_).name_record(alias), holder);
      if (!used) return used.error();
      if (!*used) unused.changes.push_back({alias, name});
    }
    return unused;
  };
  auto aliases = co_await run_blocking(node_.rt, find_unused);
  if (!aliases) co_return aliases.error();
  std::vector<operation> ops;
  ops.emplace_back(rename_collection_op{name});
  if (!aliases->changes.empty()) ops.emplace_back(std::move(*aliases));
  co_return co_await change(std::move(ops));
}

}  // namespace waggle
