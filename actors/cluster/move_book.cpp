#include "actors/cluster/move_book.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
using phase = tenant_move::phase;
constexpr std::string_view turn_key = "turn";

std::optional<tenant_move> read_move(const record_change& record, std::uint32_t groups) {
  json_parser parser;
  const auto root = parser.parse(*record.value);
  tenant_move m;
  if (!root || !parse_uuid(record.key, m.tenant.bytes)) return std::nullopt;
  const auto group = [&](std::string_view name, group_id& into) {
    std::uint64_t number = 0;
    const bool known = (*root)[name].get_uint64(number) && number < groups;
    into = group_id(static_cast<std::uint32_t>(number));
    return known;
  };
  std::uint64_t now = 0;
  const auto& r = *root;
  if (!r["number"].get_uint64(m.number) || !r["phase"].get_uint64(now) || now > static_cast<std::uint64_t>(phase::over) || !group("from", m.from) ||
      !group("to", m.to) || !group("home", m.home) || !r["from_node"].get_uint64(m.from_node) || !r["to_node"].get_uint64(m.to_node) ||
      !read_nodes(r["from_nodes"], m.from_nodes) || !read_nodes(r["to_nodes"], m.to_nodes) || !r["since_ms"].get_int64(m.since_ms) ||
      !r["crossed_ms"].get_int64(m.crossed_ms) || !r["cutover_ms"].get_int64(m.cutover_ms) || !r["why_not"].is_string())
    return std::nullopt;
  m.now = static_cast<phase>(now);
  m.why_not = r["why_not"].as_string();
  m.version = record.version;
  return m;
}

group_set::door door_in(phase now, bool at_start) {
  using door = group_set::door;
  if (now == phase::crossing) return at_start ? door::sealed : door::held;
  return now == phase::decided ? door::sealed : door::open;
}
}  // namespace

put_record_op put_move(const tenant_move& m) {
  std::string text;
  json_writer w(text);
  w.begin_object().member("number", m.number).member("phase", static_cast<std::uint32_t>(m.now));
  w.member("from", m.from.value).member("to", m.to.value).member("home", m.home.value).member("from_node", m.from_node).member("to_node", m.to_node);
  write_nodes(w, "from_nodes", m.from_nodes);
  write_nodes(w, "to_nodes", m.to_nodes);
  w.member("since_ms", m.since_ms).member("crossed_ms", m.crossed_ms).member("cutover_ms", m.cutover_ms).member("why_not", m.why_not).end_object();
  return {std::string(moves_space), to_string(m.tenant), std::move(text), m.version};
}

void move_book::take(const std::vector<record_change>& changes, bool at_start) {
  const std::lock_guard guard(lock_);
  for (const auto& c : changes) {
    if (c.space != moves_space || !c.value) continue;
    if (c.key == turn_key) {
      turn_version_ = std::max(turn_version_, c.version);
      continue;
    }
    const auto move = read_move(c, groups_.size());
    if (!move) {
      log_event(log_level::error, "cluster", "the record of a tenant's move can't be read", {{"tenant", c.key}});
      continue;
    }
    any_ = true;
    auto& held = moves_[move->tenant];
    if (held.version >= move->version) continue;  // read from the store while it changed
    held = *move;
    running_.erase(held.tenant);
    if (held.now != phase::over) running_.insert(held.tenant);
    groups_.set_home(held.tenant, held.home, door_in(held.now, at_start));
  }
}

bool move_book::seal(const tenant_id& tenant, std::uint64_t number) {
  const std::lock_guard guard(lock_);
  const auto it = moves_.find(tenant);
  if (it == moves_.end() || it->second.number != number || it->second.now != phase::crossing) return false;
  groups_.set_home(tenant, it->second.home, group_set::door::sealed);
  return true;
}

put_record_op move_book::take_turn() const {
  const std::lock_guard guard(lock_);
  return {std::string(moves_space), std::string(turn_key), "", turn_version_};
}

std::optional<tenant_move> move_book::find(const tenant_id& tenant) const {
  const std::lock_guard guard(lock_);
  const auto it = moves_.find(tenant);
  return it == moves_.end() ? std::nullopt : std::optional(it->second);
}

std::uint64_t move_book::epoch_of(const tenant_id& tenant) const {
  if (!any_) return 0;
  const std::lock_guard guard(lock_);
  const auto it = moves_.find(tenant);
  return it == moves_.end() ? 0 : 2 * it->second.number - (it->second.now < phase::settling);
}

std::vector<tenant_move> move_book::all() const {
  const std::lock_guard guard(lock_);
  std::vector<tenant_move> list;
  for (const auto& [tenant, move] : moves_) list.push_back(move);
  return list;
}

std::optional<tenant_move> move_book::under_way() const {
  const std::lock_guard guard(lock_);
  return running_.empty() ? std::nullopt : std::optional(moves_.at(*running_.begin()));
}

}  // namespace waggle
