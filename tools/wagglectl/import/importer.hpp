#pragma once
// `wagglectl import`: the whole run.
//
//   files  ─▶ source_chain  ─▶ batch_builder ─▶ batch_queue ─▶ batch_sender × connections ─▶ node
//             (caller's thread)                 (bounded)       (a thread each)
//                   └ rejects ──────────▶ import_ledger ◀──────── acknowledgements, rejects
#include <set>

#include "tools/wagglectl/api.hpp"
#include "tools/wagglectl/console.hpp"
#include "tools/wagglectl/import/batch_queue.hpp"
#include "tools/wagglectl/import/batch_sender.hpp"
#include "tools/wagglectl/import/import_ledger.hpp"
#include "tools/wagglectl/import/import_summary.hpp"
#include "tools/wagglectl/import/interruption.hpp"
#include "tools/wagglectl/import/overwrite_guard.hpp"
#include "tools/wagglectl/import/source_chain.hpp"
#include "tools/wagglectl/import/target_collection.hpp"
#include "tools/wagglectl/import/text_budget.hpp"
#include "tools/wagglectl/options.hpp"

namespace waggle::ctl {

struct document_counts {
  std::uint64_t added = 0, changed = 0, unchanged = 0, removed = 0, chunks_to_embed = 0;
};

struct import_report {
  import_counts counts;
  std::optional<document_counts> documents;  ///< if the files were put as documents
  std::uint64_t resumed_at = 0;       ///< records that an earlier run had done
  std::uint64_t rejected_before = 0;  ///< by that earlier run
  std::int64_t duration_ms = 0;
  std::vector<rejected_record> samples;
  std::vector<std::string> files;  ///< their paths; empty if the import has one file
  import_summary summary;
  std::vector<std::string> warnings;
  bool dry_run = false;
  bool stopped_at_limit = false;  ///< --limit ended it before the source did; --resume goes on
};

class importer {
 public:
  /// With `print_summary`, what was understood goes to standard error before anything is sent.
  importer(console& io, endpoint where, client_options client, import_options options, retry_policy policy, bool print_summary)
      : io_(io), where_(std::move(where)), client_(std::move(client)), options_(std::move(options)), policy_(policy),
        print_summary_(print_summary) {}

  /// Sends everything. A failure, a signal, or a limit before the end leaves a state file behind (unless the source is
  /// standard input) for --resume.
  outcome<import_report> run();
  /// Reads and checks everything, and changes nothing. It works without a node, too.
  outcome<import_report> check_only();

 private:
  outcome<void> find_sources();
  import_state fresh_state() const;
  outcome<import_state> first_state();
  /// An empty collection that has taken the name since must not miss what the other one got.
  void check_target(import_state& start);
  /// Sets the dimension that every record must have, and what else the collection decides.
  outcome<void> adapt_to_collection();
  /// Opens the source and looks at its first records; then creates the collection, or checks its points.
  outcome<void> prepare(const import_state& start, bool dry_run);
  void describe_source(const std::deque<source_event>& first);
  outcome<void> plan_collection(const std::deque<source_event>& first, bool dry_run);
  outcome<void> check_existing();
  /// Tells the user and the reader which texts the collection searches.
  void settle_texts(const std::deque<source_event>& first);
  import_ledger::setup ledger_setup() const;
  import_report report_of(const import_ledger& ledger);
  /// Of records: the file, and the position in it.
  using record_places = std::set<std::pair<std::uint32_t, std::uint64_t>>;
  /// Among the records since the last call, those whose generated ids belong to other points.
  outcome<record_places> reject_collisions(import_ledger& ledger);
  /// The files that only the extractor reads.
  void reject_documents(import_ledger& ledger) const;
  void feed(batch_builder& builder, batch_queue& queue, import_ledger& ledger, source_cursor done);
  void drain(batch_queue& queue, import_ledger& ledger);
  command_failure damaged_source(const source_event& event) const;
  std::optional<command_failure> why_stopped(const import_ledger& ledger) const;

  console& io_;
  endpoint where_;
  client_options client_;
  import_options options_;
  retry_policy policy_;
  bool print_summary_;
  source_list sources_;
  std::optional<source_chain> chain_;
  source_fingerprint fingerprint_;
  std::string state_file_;
  std::optional<collection_facts> collection_;
  weighted_fields planned_fields_;  ///< for a collection that is to be created
  std::optional<overwrite_guard> guard_;  ///< while generated ids may meet other points
  std::string unreachable_;  ///< why a dry run could not ask the node, or ""
  bool rejects_zeros_ = false;  ///< the collection's metric is cosine
  import_summary summary_;
  std::vector<std::string> warnings_;  ///< those that are known before anything is sent
  std::uint64_t done_bytes_at_start_ = 0;
  text_budget text_budget_;
  bool resumed_ = false;
  bool limit_reached_ = false;
  std::optional<command_failure> source_failure_;
  int signal_ = 0;
};

}  // namespace waggle::ctl
