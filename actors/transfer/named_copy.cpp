#include "actors/transfer/named_copy.hpp"

#include "actors/data/write_split.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/transfer/long_steps.hpp"
#include "storage/apply/records.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {
namespace {

/// What turns the points of one cursor into those of another. Blocking.
class point_difference {
 public:
  point_difference(point_cursor& wanted, point_cursor& held) : wanted_{wanted}, held_{held} {}

  bool ended() const { return wanted_.ended() && held_.ended(); }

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
};

}  // namespace

bool named_copy::can_become(const collection_record& source) const {
  auto config = source.config;
  config.name = copy_.config.name;
  return !source.config.is_graph() && !copy_.spread && !copy_.task && copy_.config == config &&
         copy_.notes == source.notes && copy_.ttl_seconds == source.ttl_seconds;
}

named_copy::reply<void> named_copy::complete(tenant_context from, const collection_record& source) {
  if (const auto repaired = co_await compare(from, source, true); !repaired) co_return repaired;
  co_return co_await compare(from, source, false);
}

named_copy::reply<void> named_copy::compare(tenant_context from, const collection_record& source, bool repairs) {
  auto pin = [&] { return line_to(node_, source); };
  const auto line = co_await run_patiently(node_.rt, job_, pin);
  if (!line) co_return line.error();
  point_cursor wanted(node_.kv, from, source, *line), held(node_.kv, owner_, copy_);
  point_difference difference(wanted, held);
  auto read = [&] { return difference.next(copy_.ttl_seconds != 0); };
  while (!difference.ended()) {
    if (job_.stopped()) co_return failure(ec::shutting_down);
    auto ops = co_await run_patiently(node_.rt, job_, read);
    if (!ops) co_return ops.error();
    if (ops->empty()) continue;
    if (!repairs) co_return failure(ec::conflict);
    write_command command;
    command.ops = std::move(*ops);
    auto split = split_write(std::move(command), copy_.config.shard_count);
    const auto written = co_await entries_.enter(owner_.tenant(), copy_.id, std::move(split.parts), true);
    if (!written) co_return written.error();
  }
  co_return result<void>();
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
  std::vector<shard_ops> parts(1);
  parts.front().ops.emplace_back(rename_collection_op{name});
  if (!aliases->changes.empty()) parts.front().ops.emplace_back(std::move(*aliases));
  const auto renamed = co_await entries_.enter(owner_.tenant(), copy_.id, std::move(parts), true);
  if (!renamed) co_return renamed.error();
  co_return result<void>();
}

}  // namespace waggle
