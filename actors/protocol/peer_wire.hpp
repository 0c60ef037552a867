#pragma once
// What nodes say to each other, as bodies of HTTP requests between them, version 2. Pure; any thread.
// Hostile bytes: CORRUPT_DATA.
#include <string>
#include <string_view>
#include <vector>

#include "actors/protocol/group_status.hpp"
#include "actors/protocol/messages.hpp"
#include "actors/protocol/peer_headers.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::peer_wire {

/// From one replica of a group to another.
struct raft_message {
  group_id group;
  std::string text;
};
std::string write_messages(const std::vector<raft_message>& messages);
result<std::vector<raft_message>> read_messages(std::string_view body);

struct proposal {
  group_id group;
  propose what;
};
std::string write_proposal(group_id group, const propose& what);
result<proposal> read_proposal(std::string_view body);

/// To nodes without a part in a group, by who leads it.
struct news_of_group {
  group_id group;
  group_news news;
};
std::string write_news(const std::vector<news_of_group>& list);
result<std::vector<news_of_group>> read_news(std::string_view body);

/// Sixteen bytes each; the answer is a byte for each, 0 or 1.
std::string write_tenants(const std::vector<tenant_id>& tenants);
result<std::vector<tenant_id>> read_tenants(std::string_view body);

std::string write_outcome_of(const result<write_outcome>& outcome);
/// With `repeated` and `quota` (docs/internals/formats/proposal-reply.md).
std::string write_proposal_reply(const result<write_outcome>& outcome);
/// What was decided there; or that this can't be read.
result<write_outcome> read_outcome(std::string_view body);

}  // namespace waggle::peer_wire
