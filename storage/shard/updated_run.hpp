#pragma once
// A segment file's rows with the versions and payloads of its payload file (ADR 0143). They keep their numbers, so the
// file's vectors, links and postings serve them. Their versions do not ascend, and lie beyond the file's range.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "storage/segment/payload_file.hpp"
#include "storage/shard/row_run.hpp"

namespace waggle {

class updated_run final : public sealed_run {
 public:
  updated_run(std::shared_ptr<const segment> of, std::shared_ptr<const payload_file> updates);

  row_fields row(std::size_t number) const override { return partial_row(number, row_parts::all); }
  row_fields partial_row(std::size_t number, row_parts parts) const override;
  std::optional<std::size_t> find(seq_no seq, std::size_t count) const override;
  const value_index& values() const override { return values_; }
  const payload_file* updates() const override { return updates_.get(); }
  run_bytes bytes() const override;

 private:
  const updated_row* update_of(std::size_t number) const { return updates_->at(file()->row_in_file(number)); }
  std::string_view indexed_payload(std::uint32_t number) const;

  std::shared_ptr<const payload_file> updates_;
  value_index values_;
};

/// What a load lays over a shard's files.
struct payload_updates {
  /// No segment file covers these seqs.
  struct range {
    seq_range versions;
    std::vector<row> others;  ///< its live rows that no payload file has, ascending; they fit into one run
  };
  std::map<std::string, std::shared_ptr<const payload_file>> files;  ///< by the name of the segment
  std::vector<range> ranges;  ///< ascending; they hold all of the files' versions
};

}  // namespace waggle
