#pragma once
// What a shard's part of a write holds. Pure; any thread.
#include <string>
#include <vector>

#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

/// The ids of the items that operations have, and how much they add if all their points are new.
struct operation_items {
  std::vector<std::string> ids;
  holding at_most;

  explicit operation_items(const std::vector<operation>& ops) {
    for (const auto& op : ops) std::visit(*this, op);
  }
  void operator()(const document_op& op) {
    ids.insert(ids.end(), op.items(), op.id);
    for (const auto& p : op.chunks) at_most = at_most + holding{1, logical_bytes(p)};
  }
  template <class Op>
  void operator()(const Op& op) {
    if constexpr (requires { op.points; }) {
      for (const auto& p : op.points) {
        ids.push_back(p.id.str());
        at_most = at_most + holding{1, logical_bytes(p)};
      }
    } else if constexpr (requires { op.ids; }) {
      ids.insert(ids.end(), op.ids.begin(), op.ids.end());
    } else if constexpr (requires { op.id; }) {
      ids.push_back(op.id);
    }
  }
};

}  // namespace waggle
