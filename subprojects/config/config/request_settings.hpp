#pragma once
// The part of the configuration that every handler and operation may read (ADR 0108). A value; copy freely.
#include <cstddef>

#include "config/collection_defaults.hpp"
#include "config/protocol_settings.hpp"

namespace waggle {

struct settings;

struct limit_settings {
  std::size_t search_limit_max = 0;
  std::size_t batch_items_max = 0;
  std::size_t payload_bytes_max = 0;
  std::size_t backlog_chunks_max = 0;
  std::size_t inflight_per_tenant_max = 0;
  std::size_t streams_max = 0, streams_per_tenant_max = 0;  ///< answers at a time that are sent while they are made
};

/// Each member has the name and the meaning that it has in `settings`.
struct request_settings {
  explicit request_settings(const settings& all);

  limit_settings limits;
  collection_default_settings collections;
  mcp_settings mcp;
  graphql_settings graphql;
  qdrant_settings qdrant;
  graph_settings graph;
  struct {
    bool enabled;
    std::size_t replication_factor;
  } cluster;
  struct {
    bool enabled;
  } hub;
  struct {
    bool read_write_manages_collections;
    bool protect_health;
  } auth;
  struct {
    int retry_after_seconds;
  } quotas;
};

}  // namespace waggle
