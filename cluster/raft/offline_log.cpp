#include "cluster/raft/offline_log.hpp"

#include "cluster/raft/log_codec.hpp"
#include "cluster/raft/member_codec.hpp"
#include "cluster/raft/rocks_raft_storage.hpp"

namespace waggle {
namespace codec = raft_log_codec;
namespace {
log_end end_of(const raft_loaded_state& log) {
  if (!log.entries.empty()) return {log.entries.back().term, log.first_index + log.entries.size() - 1};
  return log.snapshot ? log_end{log.snapshot->term, log.snapshot->index} : log_end();
}
}  // namespace

std::string vote_key(group_id group) { return codec::key(group, codec::kind::hard_state); }

result<log_end> end_of_log(kv_store& kv, group_id group) {
  const auto log = rocks_raft_storage(kv, group, {}).load();
  if (!log) return log.error();
  return end_of(*log);
}

result<std::uint64_t> begin_of_joined_log(kv_store& kv, group_id group, const log_end& end) {
  const auto log = rocks_raft_storage(kv, group, {}).load();
  if (!log) return log.error();
  return log->first_index <= end.index + 1 && end_of(*log).index >= end.index ? log->first_index : 0;
}

result<void> make_lone_voter(kv_store& kv, group_id group, const raft_member& self) {
  const auto log = rocks_raft_storage(kv, group, {}).load();
  if (!log) return log.error();
  if (log->empty() && group == group_id{}) return failure(ec::conflict, "The node has no Raft log: it has never been a cluster member");
  const auto members = encode_members({self});
  if (!members) return members.error();
  const raft_hard_state hard{log->hard.term + 1, 0};
  const auto entry = codec::key(group, codec::kind::entry, end_of(*log).index + 1);
  kv_batch batch;
  batch.put(kv_family::raft_log, vote_key(group), codec::encode(vote_key(group), hard));
  batch.put(kv_family::raft_log, entry, codec::encode(entry, raft_record_view{hard.term, raft_record_type::change, *members}));
  return kv.write(batch, kv_sync::yes);
}

}  // namespace waggle
