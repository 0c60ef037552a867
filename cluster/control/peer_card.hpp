#pragma once
// What a node knows of its place among others before it knows anything else: `{data_dir}/_node/peer.json`, mode 0600. Written
// when it founds a cluster or joins one. Blocking; for the start.
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "cluster/control/peer_identity.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {

struct peer_address {
  std::uint64_t member = 0;
  std::string address;  ///< host:port of its inter-node listener
  std::string certificate;  ///< PEM
};

struct peer_card {
  std::uint64_t member = 1;           ///< this node's number in the group; never used again
  peer_identity identity;
  std::vector<peer_address> peers;    ///< as they were when it joined
  group_hash groups;                  ///< replication groups that the cluster was created with
};

/// That of a node which founds a cluster.
result<peer_card> first_card(std::uint64_t member = 1);

std::string write_card(const peer_card& card);
result<peer_card> read_card(std::string_view text);

/// None: this node has never had company.
result<std::optional<peer_card>> load_card(const std::filesystem::path& node_directory);
result<void> save_card(const std::filesystem::path& node_directory, const peer_card& card);

/// For the owner alone: all of it is there, or what was there before, also after a power cut.
result<void> write_file(const std::filesystem::path& path, const std::string& text);

}  // namespace waggle
