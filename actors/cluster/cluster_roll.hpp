#pragma once
// All tenants of the cluster: those whose data this node has, read here, and the others, asked for where they are led. Owned by the node.
#include "actors/client/tenant_roll.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/peer_rpc.hpp"

namespace waggle {

class cluster_roll final : public tenant_roll {
 public:
  cluster_roll(runtime& rt, const kv_store& kv, const clock& time, const group_set& groups, peer_rpc& lines)
      : tenant_roll(rt, kv, time), groups_(groups), lines_(lines) {}

  // NO_QUORUM: nobody leads one of the groups that are elsewhere, or does not answer.
  reply<idle_page> idle_since(std::int64_t before_ms, std::optional<tenant_id> after, std::size_t most) override;
  reply<std::optional<tenant_record>> account(tenant_id tenant) override;
  reply<std::vector<line>> page(std::optional<tenant_id> after, std::size_t most) override;
  /// Of the tenants that are at home in these groups.
  reply<sums> sums_in(std::vector<group_id> groups);

  /// What another node asks for.
  reply<std::string> answer(std::string question);

 private:
  using group_bits = std::uint64_t;  ///< limits: at most 64 groups
  enum class kind : std::uint8_t { page, account, sums, idle };
  struct question {
    kind what = kind::page;
    group_bits groups = 0;
    std::optional<tenant_id> after;  ///< of `account`: the tenant
    std::uint64_t most = 0;
    std::int64_t before_ms = 0;
  };
  struct shares {
    group_bits here = 0;
    std::map<std::uint64_t, group_bits> elsewhere;  ///< by who leads them
  };
  result<shares> share(group_bits groups) const;
  chosen in(group_bits groups) const;
  reply<std::string> ask_leader(std::uint64_t leader, question what);
  reply<sums> count() override;
  reply<sums> sums_in(group_bits groups);
  reply<std::vector<line>> page_in(group_bits groups, std::optional<tenant_id> after, std::size_t most);

  static std::string write(const question& what);
  static std::optional<question> read(std::string_view body);

  const group_set& groups_;
  peer_rpc& lines_;
};

}  // namespace waggle
