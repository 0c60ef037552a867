#include "cluster/control/added_groups.hpp"

#include <charconv>
#include <span>

#include "storage/apply/home_group.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t added_group_version = 1;

put_record_op put_added_group(group_id group, const node_numbers& voters) {
  std::string text;
  json_writer w(text);
  w.begin_object().member("version", added_group_version);
  write_nodes(w, "voters", voters);
  w.end_object();
  return {std::string(added_groups_space), std::to_string(group.value), std::move(text), std::uint64_t{0}};
}
}  // namespace

result<std::vector<operation>> add_group_records(const cluster_view& now, std::uint32_t count) {
  if (count < now.groups.size())
    return failure(ec::conflict, "The cluster has " + std::to_string(now.groups.size()) +
                                     " replication groups, and groups cannot be removed");
  std::vector<std::pair<std::size_t, std::uint64_t>> load;  // replicas, node
  for (const auto& m : now.control().members) {
    const auto node = now.node(m.id);
    const auto holds = [&](const group_view& group) { return has_node(now.wanted(group.id), m.id); };
    if (m.has_joined() && node.reachable && !node.draining && !node.removed)
      load.emplace_back(std::ranges::count_if(now.groups, holds), m.id);
  }
  const auto zones = zones_of(now);
  std::vector<operation> records;
  for (auto number = static_cast<std::uint32_t>(now.groups.size()); number < count; ++number) {
    if (load.empty()) return failure(ec::conflict, "No node can take a replica: all are draining or down");
    group_placement placed{.since_ms = now.unix_ms};
    for (std::size_t i = 0; i < std::min(load.size(), now.replication_factor); ++i) {
      const auto rank = [&](const auto& one) { return std::pair(zone_mates(zones, placed.nodes, one.second), one); };
      std::ranges::sort(std::span(load).subspan(i), {}, rank);
      ++load[i].first;
      placed.nodes.push_back(load[i].second);
    }
    std::ranges::sort(placed.nodes);
    records.emplace_back(put_added_group(group_id(number), placed.nodes));
    records.emplace_back(put_placement(group_id(number), placed, std::uint64_t{0}));
  }
  return records;
}

result<added_groups> added_groups_in(const std::vector<record_change>& changes) {
  added_groups found;
  for (const auto& change : changes) {
    if (change.space != added_groups_space || !change.value) continue;
    json_parser parser;
    const auto root = parser.parse(*change.value);
    std::uint32_t number = 0;
    std::from_chars(change.key.data(), change.key.data() + change.key.size(), number);
    std::uint64_t written = 0;
    node_numbers voters;
    if (number == 0 || number >= replication_groups_max || !root || !(*root)["version"].get_uint64(written) ||
        written != added_group_version || !read_nodes((*root)["voters"], voters) || voters.empty()) {
      failure why(ec::corrupt_data);
      why.log_text = "the record of replication group " + change.key + " is damaged, or of a newer version";
      return why;
    }
    found.emplace(group_id(number), std::move(voters));
  }
  return found;
}

result<added_groups> read_added_groups(const kv_store& kv) {
  std::vector<record_change> stored;
  const auto range = tenant_keyspace::node_record_range(added_groups_space);
  const auto take = [&](std::string_view key, std::string_view bytes) {
    const auto record = decode_node_record(bytes);
    stored.push_back({std::string(added_groups_space), std::string(key.substr(range.first.size())),
                      record ? record->value : std::string()});
    return true;
  };
  if (const auto scanned = kv.scan(kv_family::meta, range.first, range.second, take); !scanned) return scanned.error();
  return added_groups_in(stored);
}

}  // namespace waggle
