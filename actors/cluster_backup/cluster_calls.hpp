#pragma once
// What nodes ask each other, and themselves, for a backup of the whole cluster: whoever leads a tenant packs or unpacks it, and whoever has a
// file gives it out. Long work is begun by the first question and goes on between the next ones, which are the same.
// Coroutines; any worker's. Owned by cluster_keeper.
#include <map>
#include <memory>
#include <mutex>

#include "actors/cluster_backup/tenant_packer.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/task_group.hpp"
#include "storage/backup/cluster_folder.hpp"

namespace waggle {

struct cluster_summary {
  std::string id, cluster;  ///< UUIDs
  std::int64_t created_ms = 0;
  std::uint64_t tenants = 0, points = 0, bytes = 0;
  std::uint64_t missing = 0;  ///< of the tenants
  std::uint64_t node = 0;  ///< that has its files
};

class cluster_calls {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// `lines`: null where this node is alone; its number is 0 then.
  cluster_calls(runtime& rt, peer_rpc* lines, tenant_packer& packer, cluster_folder folder, const std::atomic<bool>& stop)
      : rt_(rt), lines_(lines), packer_(packer), folder_(std::move(folder)), stop_(stop) {}
  std::uint64_t self() const { return lines_ ? lines_->self() : 0; }

  /// NOT_READY: the node does not lead the tenant, or does not answer. CONFLICT: it has backups turned off.
  reply<saved_tenant> pack(std::uint64_t node, std::string backup, tenant_id tenant);
  /// `source`: the node that has the files.
  reply<void> unpack(std::uint64_t node, std::uint64_t source, std::string backup, saved_tenant saved);
  /// Empty behind the end.
  reply<std::string> read(std::uint64_t node, cluster_file file, std::uint64_t offset);
  reply<std::vector<cluster_summary>> list(std::uint64_t node);
  /// `only_unfinished`: what is left of the making.
  reply<void> remove(std::uint64_t node, std::string backup, bool only_unfinished);

  /// All of a file. BACKUP_CORRUPT that names it when it is another one than `facts` say.
  reply<std::string> read_all(std::uint64_t node, cluster_file file, const file_facts* facts);
  /// Reads it to its end and compares; `into`: it is kept there; "": nowhere.
  reply<void> check(std::uint64_t node, cluster_file file, file_facts facts, std::filesystem::path into);

  /// What another node asks.
  reply<std::string> answer(std::string question);

 private:
  enum class kind : std::uint8_t { pack, unpack, read, list, remove };
  struct question {
    kind what = kind::read;
    cluster_file file;
    std::uint64_t number = 0;
    std::string text;
  };
  struct work {
    result<std::string> outcome = failure(ec::internal_error);  ///< stays so after an exception
    std::atomic<bool> done{false};
    async_event ended;
  };
  static std::string write(const question& q);
  static std::optional<question> read_question(std::string_view body);
  reply<std::string> ask(std::uint64_t node, question q);
  /// Asks until it is done.
  reply<std::string> ask_for_work(std::uint64_t node, question q);
  /// None: it goes on.
  reply<std::optional<std::string>> carry_on(question q);
  boost::asio::awaitable<void> run(question q, std::shared_ptr<work> mine);
  reply<std::string> do_work(const question& q);
  reply<std::string> unpack_here(const question& q);

  runtime& rt_;
  peer_rpc* const lines_;
  tenant_packer& packer_;
  const cluster_folder folder_;
  const std::atomic<bool>& stop_;
  const task_group tasks_{rt_, "cluster_backup_calls"};
  std::mutex lock_;
  std::map<std::string, std::shared_ptr<work>> works_;  ///< by what was asked
};

}  // namespace waggle
