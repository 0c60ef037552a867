#pragma once
// Records become one request, which is one transaction: /ingest, or /cypher if they have temporal properties.
// Pure; one thread at a time.
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/graph/graph_source.hpp"

namespace waggle::ctl {

/// A record as /ingest takes it.
std::string ingest_item(const graph_record& record);

class graph_batch {
 public:
  /// `policy` is a conflict policy of /ingest.
  graph_batch(entity_kind kind, std::string policy, const declared_types& temporal);

  void add(std::string_view item, record_place place);
  void clear();
  entity_kind kind() const { return kind_; }
  const std::vector<record_place>& places() const { return places_; }
  std::size_t bytes() const { return items_.size(); }
  /// The Cypher that converts the temporal properties; empty without any.
  const std::string& conversions() const { return conversions_; }

  std::string target() const { return conversions_.empty() ? "/ingest" : "/cypher"; }
  std::string body() const;
  /// Whether a response with status 200 is the node's, and accounts for the batch.
  bool confirmed_by(std::string_view response) const;
  /// The place of the record that an error names, or else the first and the last place.
  std::string blamed_by(std::string_view response) const;

 private:
  std::string statement() const;

  entity_kind kind_;
  std::string policy_;
  std::string conversions_;
  std::string items_;
  std::vector<record_place> places_;
};

}  // namespace waggle::ctl
