#pragma once
// What the command line said, after parsing: one struct per command. Pure values.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle::ctl {

enum class output_form { table, json, csv };

struct global_options {
  std::string endpoint = "http://127.0.0.1:15002";
  std::string token_file;
  std::string token;  ///< from WAGGLE_TOKEN or --token-file; never printed
  std::string user, password_file;  ///< log in instead of showing a token
  std::string ca_cert;
  output_form output = output_form::table;
  int timeout_seconds = 30;
  bool yes = false;
  bool dry_run = false;
};

struct create_options {
  std::string name;
  std::uint32_t dimension = 0;  ///< 0 = the provider's, or 512
  std::string metric = "cosine";
  std::string description;
  std::string embedding_provider, language;  ///< "" = the node's default
  std::string quantization;  ///< "" = the node's default
  weighted_fields text_fields;
  bool on_disk = false;
};

struct doctor_options {
  std::string config_file;  ///< the node's; "" = config.yml if it is there
  std::string data_dir;  ///< empty = the disk is not checked
  int fsync_samples = 200;
};

struct key_options {
  std::string name;
  std::string kind = "api";
  std::vector<std::string> permissions;  ///< empty = the node's default
  std::vector<std::string> functions;    ///< empty = no limit
  std::vector<std::string> collections;  ///< empty = no limit
  std::string tenant;                    ///< a UUID; "" = the caller's own
  std::int64_t expires_in_seconds = 0;   ///< 0 = with the caller's key, if that expires
  bool as_operator = false;
};

struct hub_key_options {
  std::string config_file;  ///< the node's; "" = config.yml if it is there
  std::string name, id;
  std::string tenant;  ///< a UUID; "" = all
  std::vector<std::string> permissions{"READ_ONLY"};
  std::vector<std::string> functions;   ///< empty = no limit
  std::int64_t expires_in_seconds = 0;  ///< 0 = never
};

struct ip_lists_options {
  std::string tenant;  ///< a UUID
  std::vector<std::string> allow, block;
  bool clear = false;
  bool changes() const { return clear || !allow.empty() || !block.empty(); }
};

struct tenant_quota_options {
  std::string tenant;  ///< a UUID
  /// By the contract's names; absent = unchanged, or removed with `clear`.
  std::map<std::string, std::optional<std::uint64_t>> limits;
  std::string expires_at;  ///< RFC 3339 or "never"; "" = unchanged
  bool clear = false;
  bool changes() const {
    return clear || !expires_at.empty() || std::any_of(limits.begin(), limits.end(), [](const auto& limit) { return limit.second.has_value(); });
  }
};

struct audit_verify_options {
  std::string directory = "data/_node/audit";
  std::string file;    ///< one file by itself; empty = the directory
  std::string anchor;  ///< a hash that must be in the chain; empty = none
  std::string public_key;  ///< file with the key that has signed the checkpoints; empty = nobody looks
  std::string from, to;    ///< days; empty = no bound
};

struct audit_tail_options {
  std::string tenant, actor, action;  ///< empty = any
  std::string from, to;               ///< times in UTC; empty = no bound
  std::uint32_t limit = 20;
};

struct usage_options {
  std::string data_dir = "data";
  std::string tenant;  ///< a UUID; empty = all
};

struct convert_options {
  std::string data_dir = "data";
  std::string to;  ///< storage or collection
};

struct import_options {
  std::vector<std::string> sources;  ///< files, folders and globs, or "-" for standard input
  std::string collection;
  std::string format = "auto";
  std::string encoding;  ///< "" = detected
  reader_options reader;
  bool start_id_given = false;
  bool embed_missing = false;
  bool overwrite = false;
  bool create = false;
  std::string metric;  ///< "" = the source's, or else cosine
  std::string embedding_provider;  ///< "" = an export's, or the node's default
  std::string language;            ///< likewise
  std::uint32_t batch_records = 500;
  std::uint32_t connections = 2;
  std::uint32_t retries = 10;
  bool resume = false;
  bool allow_rejects = false;
  std::string rejects_file;
  std::uint64_t limit = 0;  ///< records of this run; 0 = all
  bool sync = false;
  bool follow_links = false;  ///< also those that lead out of a folder
  std::vector<std::string> excluded;  ///< patterns as in .gitignore
  bool no_ignore = false;
  bool list_skipped = false;
  bool no_wait = false;
  std::string source_name;  ///< stands for the folder's path in its documents' `source`
};

}  // namespace waggle::ctl
