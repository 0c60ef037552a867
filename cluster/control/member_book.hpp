#pragma once
// The nodes of the cluster, as the log has them: every node holds the same. Written by `membership`; any thread.
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "cluster/control/peer_card.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

struct cluster_member {
  std::uint64_t id = 0;
  std::string name;     ///< cluster.node_id
  std::string address;  ///< of its inter-node listener
  std::string version;  ///< of its program
  std::string certificate;  ///< PEM; "" as an early version wrote it
  std::int64_t joined_ms = 0;
  bool removed = false;  ///< its number stays taken
  bool draining = false;  ///< it shall lead nothing
  std::uint32_t speaks = 2;  ///< format_gate::newest of its program
  std::int64_t doubt_us = 0;  ///< that of its request_forwarder; 0: not stated, as by release 0.1.0
  std::string zone = {};      ///< cluster.zone
  bool operator==(const cluster_member&) const = default;
};

inline constexpr std::string_view members_space = "members";
inline constexpr std::string_view join_tokens_space = "join_tokens";

std::string encode_member(const cluster_member& member);
result<cluster_member> decode_member(std::string_view key, std::string_view value);
put_record_op put_member(const cluster_member& m, std::uint64_t if_version);

class member_book {
 public:
  struct entry {
    cluster_member member;
    std::uint64_t version = 0;  ///< of its record; 0: only heard of
    std::string digest;         ///< of its certificate
  };

  /// Addresses that are good until the log says others.
  void hear_of(const std::vector<peer_address>& peers);
  /// Where a member says it is, until the log says it, too.
  void found_at(std::uint64_t id, const std::string& address);
  /// From the log; other spaces are left alone.
  void take(const std::vector<record_change>& changes);

  std::optional<entry> find(std::uint64_t id) const;
  std::vector<cluster_member> all() const;  ///< by id, removed ones too
  /// The first member whose protocol version is lower, or 0. Cheap enough for every write.
  std::uint64_t first_below(std::uint32_t speaks) const;
  /// Whether a member that was not removed has the certificate with this digest.
  bool has_certificate(std::string_view digest) const;
  struct token {
    std::int64_t expires_ms = 0;
    std::string key;            ///< join_key of the token
    std::uint64_t version = 0;  ///< of its record
  };
  /// None: unknown or used.
  std::vector<std::string> open_tokens() const;  ///< their digests
  std::optional<token> find_token(const std::string& hash) const;

 private:
  mutable std::mutex lock_;
  std::map<std::uint64_t, entry> members_;
  std::map<std::string, token> tokens_;
};

}  // namespace waggle
