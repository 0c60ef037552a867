#pragma once
// Backups whose files a replica writes: a node that has the tenant's data and does not lead it, so that reading all of them costs the leader's
// requests nothing. Owned by the node; coroutines on its contexts.
//
//   leader ── "backup B, of entry N or later" ──▶ replica: has applied N ─▶ view of the store ─▶ file in its place
//          ── the same question, again and again ──▶ how far it is │ what is in it │ why not
//          ◀── "a shard's graph from row R" ── a replica that nobody searches has built none
//
// A replica that is not asked any more gives up: the leader is gone.
#include "actors/backup/backup_context.hpp"
#include "actors/backup/graph_source.hpp"

namespace waggle {

struct backup_order {
  backup_record about;                                  ///< what is known before it is made
  std::optional<std::vector<std::string>> collections;  ///< bare names; none: all
  std::int64_t now_ms = 0;                              ///< points that have ended by then are left out
  std::uint64_t index = 0;                              ///< of the group's log: it has what was written up to there
};

class backup_replicas {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  struct errand {
    std::atomic<bool> stop{false};
    std::atomic<std::uint64_t> points{0};  ///< that were looked at, in all passes
    std::atomic<std::int64_t> asked_us{0};
    std::optional<result<backup_record>> outcome;  ///< under `lock_`
  };
  /// Writes the file, under a name that nobody else has: the record's id. `at`: null where the tenant has a database of its own.
  using writer = std::function<reply<backup_record>(backup_order order, std::shared_ptr<const kv_snapshot> at, std::shared_ptr<errand> mine)>;

  backup_replicas(const backup_context& with, writer how)
      : node_(with.node), lines_(*with.peers), book_(with.members), groups_(with.groups), folder_(with.folder), write_(std::move(how)), tasks_(with.tasks) {}

  /// `about` as it is when the file is on the node that it names. NOT_READY: no replica could; then nothing is left of it, as when `stop` says so.
  reply<backup_record> write(backup_order order, const std::atomic<bool>& stop, std::atomic<std::uint64_t>& points);

  /// For the thread that writes a file here.
  graph_source graphs_of_leader();

  /// Whether a question of another node is one of these.
  static bool is_asked(std::string_view question);
  reply<std::string> answer(std::uint64_t from, std::string question);
  void stop();

 private:
  std::vector<std::uint64_t> able(const group_set::group& home) const;
  reply<backup_record> write_at(std::uint64_t node, const backup_order& order, const std::atomic<bool>& stop, std::atomic<std::uint64_t>& points);
  reply<std::string> ask(std::uint64_t node, std::string question) { return lines_.call(node, "backup", std::move(question)); }
  reply<std::string> answer_about_graph(std::string_view place);
  boost::asio::awaitable<void> run(backup_order order, std::shared_ptr<errand> mine);
  /// The state behind an entry that is not before `index`.
  reply<std::shared_ptr<const kv_snapshot>> state_of(const group_set::group& home, std::uint64_t index, const std::atomic<bool>& stop);
  /// Ends an errand that nobody asks for, or whose giver leads the tenant no more.
  boost::asio::awaitable<void> look_after(std::string id, std::uint64_t from, std::shared_ptr<errand> mine, tenant_id user);

  node_services& node_;
  peer_rpc& lines_;
  const member_book& book_;
  const group_set& groups_;
  const backup_folder folder_;
  writer write_;
  const task_group tasks_;
  async_event changed_;  ///< an errand has its outcome, was stopped or is gone
  std::mutex lock_;
  std::map<std::string, std::shared_ptr<errand>> errands_;  ///< by who gave them, and what was said
};

}  // namespace waggle
