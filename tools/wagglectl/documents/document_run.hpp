#pragma once
// Puts the files of an import as documents, waits until they are embedded, and with --sync removes those whose files
// are gone. It keeps no state: the node's list of documents says what is left to do. One thread.
#include <map>
#include <set>

#include "tools/wagglectl/documents/document_client.hpp"
#include "tools/wagglectl/documents/document_files.hpp"
#include "tools/wagglectl/documents/document_progress.hpp"
#include "tools/wagglectl/documents/stall_watch.hpp"
#include "tools/wagglectl/import/importer.hpp"

namespace waggle::ctl {

class document_run {
 public:
  /// All outlive the run.
  struct parts {
    console& io;
    const import_options& options;
    const std::vector<source_file>& files;
    const known_documents& known;
    const document_origins& origins;
    document_loader& loader;
    document_client& node;
    import_ledger& ledger;
    bool dry_run;
    bool has_ttl;  ///< the collection's documents expire unless they are put again
  };
  explicit document_run(parts with);

  /// Also after a failure, `report` gets the counts and the warnings.
  outcome<void> run(import_report& report);

 private:
  struct open_document {
    std::uint32_t file = 0;
    std::string id;
    bool is_new = false;
    bool is_renewed = false;  ///< it is put only for its TTL
  };

  outcome<void> put_files(bool& stopped_at_limit);
  /// Adds it to the batch, unless it is unchanged, empty or rejected.
  void take_file(std::uint32_t file);
  /// The file's part of a batch, as JSON.
  outcome<std::string> item_of(std::uint32_t file, const std::string& id, const std::string& source,
                               const document_content& content);
  /// Its id; none if the file must not be put.
  std::optional<std::string> claim_id(std::uint32_t file, const std::string& source, const std::string& hash);
  /// Hashes the files, and reads the metadata of renamed ones before any put replaces it. Returns the files' order.
  outcome<std::vector<std::uint32_t>> survey_files();
  outcome<void> send_batch();
  void count_accepted(const open_document& document, bool changed);
  outcome<backlog_state> poll_backlog(int wait_ms, std::uint64_t until_chunks);
  outcome<void> await_documents();
  outcome<void> remove_stale();
  void reject(std::uint32_t file, std::string reason);
  void warn(std::uint32_t file, const std::string& what);

  const parts with_;
  document_progress progress_;
  std::multimap<std::string, std::string> ids_by_source_;  ///< of the known documents
  std::map<std::string, std::string> sources_by_id_;       ///< of this run's files
  std::set<std::string> emptied_;                          ///< ids
  std::vector<result<std::string>> hashes_;                ///< by file
  std::map<std::uint32_t, std::string> inherited_;         ///< by renamed file, its metadata
  std::map<std::string, std::uint32_t> rejected_by_hash_;
  std::vector<std::string> batch_;
  std::vector<open_document> in_batch_, pending_;
  std::size_t batch_bytes_ = 0;
  std::uint64_t taken_ = 0, resumed_ = 0, batches_ = 0;
  document_counts counts_;
  std::map<std::string, std::vector<std::uint32_t>> warnings_;  ///< each with its files
  stall_watch stall_;
};

}  // namespace waggle::ctl
