#include "cluster/control/recovery.hpp"

#include <fstream>
#include <sstream>

#include "base/json.hpp"
#include "cluster/control/added_groups.hpp"
#include "cluster/control/copied_state.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/layout.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
/// Of its card, whatever else that has: an early version's has no key.
result<std::uint64_t> number_in(const std::filesystem::path& data_dir) {
  if (const auto card = load_card(data_dir / "_node"); card && *card) return (*card)->member;
  // Of a version whose nodes had no keys.
  std::ifstream in(data_dir / "_node" / "peer.json");
  std::ostringstream text;
  text << in.rdbuf();
  json_parser parser;
  const auto root = parser.parse(text.str());
  std::uint64_t member = 0;
  if (in && root && (*root)["member"].get_uint64(member) && member > 0) return member;
  return failure(ec::conflict, "'" + data_dir.string() + "' is not the data directory of a cluster node");
}

struct opened {
  std::unique_ptr<kv_store> kv;
  survivor found;
};

result<opened> open_survivor(const std::filesystem::path& data_dir) {
  const auto member = number_in(data_dir);
  if (!member) return member.error();
  auto kv = open_as_it_lies(data_dir);
  if (!kv) return kv.error().code == ec::not_found ? kv.error() : failure(ec::conflict, "The node is running, or its store is damaged; stop it first");
  const auto card = load_card(data_dir / "_node");
  opened out{std::move(*kv), {*member, {}, {}}};
  const auto added = read_added_groups(*out.kv);
  if (!added) return added.error();
  for (std::uint32_t group = 0; group < (card && *card ? (*card)->groups.count : 1) + added->size(); ++group) {
    const auto end = end_of_log(*out.kv, group_id(group));
    if (!end) return end.error();
    if (end->index == 0 && group == 0) return failure(ec::conflict, "The node has no data yet");
    if (std::filesystem::exists(incoming_mark(data_dir / "_node", group_id(group))))
      return failure(ec::conflict, "The node has a snapshot transfer to install at its next start; start it once, then stop it");
    out.found.ends.push_back(*end);
  }
  result<void> bad;
  const auto [first, last] = tenant_keyspace::node_record_range(members_space);
  const auto scanned = out.kv->scan(kv_family::meta, first, last, [&](std::string_view key, std::string_view bytes) {
    const auto record = decode_node_record(bytes);
    auto other = record ? decode_member(tenant_keyspace::rest(key).substr(members_space.size() + 1), record->value)
                        : result<cluster_member>(record.error());
    if (!other) bad = other.error();
    if (other && other->id != *member && !other->removed) out.found.others.push_back(std::move(*other));
    return bad.has_value();
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  return out;
}
}  // namespace

result<survivor> look_at_survivor(const std::filesystem::path& data_dir) {
  auto opened = open_survivor(data_dir);
  if (!opened) return opened.error();
  return std::move(opened->found);
}

result<survivor> go_on_alone(const std::filesystem::path& data_dir) {
  auto opened = open_survivor(data_dir);
  if (!opened) return opened.error();
  auto& found = opened->found;
  if (!load_card(data_dir / "_node")) {  // of a version without keys
    auto card = first_card(found.member);
    if (!card) return card.error();
    if (auto kept = save_card(data_dir / "_node", *card); !kept) return kept.error();
  }
  std::error_code ignored;
  std::filesystem::remove(data_dir / "_node" / "removed", ignored);  // whoever removed it is gone
  for (std::uint32_t group = 0; group < found.ends.size(); ++group)
    if (auto alone = make_lone_voter(*opened->kv, group_id(group), {found.member, "member-" + std::to_string(found.member)}); !alone)
      return alone.error();
  return std::move(found);
}

}  // namespace waggle
