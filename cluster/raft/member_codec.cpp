#include "cluster/raft/member_codec.hpp"

#include "base/codec.hpp"
#include "cluster/raft/craft.hpp"

namespace waggle {

bool to_craft(const std::vector<raft_member>& members, raft_configuration& out) {
  raft_configuration_init(&out);
  for (const auto& member : members) {
    if (member.id == 0 ||
        raft_configuration_add(&out, member.id, member.address.c_str(), static_cast<int>(member.role)) != 0)
      return false;
  }
  return true;
}

result<std::string> encode_members(const std::vector<raft_member>& members) {
  raft_configuration configuration;
  raft_buffer encoded{};
  const bool valid =
      to_craft(members, configuration) && !members.empty() && raft_configuration_encode(&configuration, &encoded) == 0;
  raft_configuration_close(&configuration);
  if (!valid) return failure::internal("raft: a configuration is empty, or has an id or address twice");
  std::string text(static_cast<const char*>(encoded.base), encoded.len);
  raft_free(encoded.base);
  return text;
}

// raft_configuration_decode does not check the bounds of its input.
std::vector<raft_member> decode_members(std::string_view data) {
  byte_reader in(data);
  in.fixed<std::uint8_t>();  // version
  std::vector<raft_member> members;
  for (auto n = in.fixed<std::uint64_t>(); n > 0 && in.ok(); --n) {
    auto& member = members.emplace_back();
    member.id = in.fixed<std::uint64_t>();
    while (const auto letter = in.fixed<char>()) member.address.push_back(letter);
    member.role = static_cast<raft_role>(in.fixed<std::uint8_t>());
  }
  return members;
}

}  // namespace waggle
