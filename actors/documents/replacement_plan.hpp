#pragma once
// What makes some points of a replacement equal to those of its source, but for their vectors (ADR 0118). One thread at
// a time.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/documents/documents.hpp"
#include "actors/documents/model_calls.hpp"
#include "actors/protocol/write_command.hpp"

namespace waggle::documents {

class replacement_plan {
 public:
  replacement_plan(const collection_reader& source, const collection_reader& replacement)
      : source_(source), replacement_(replacement) {}

  /// Compares the document or point that has this id. Blocking.
  result<void> add(const std::string& id);
  /// Of the points that it has read.
  std::size_t bytes() const { return bytes_; }

  /// To be put, and so cut anew.
  std::vector<document_input>& documents() { return documents_; }
  /// Of the other points.
  waiting_texts texts(std::size_t most) const;
  /// Writes the points that need no vector, or have one in `results`. It meters each text once.
  write_command take_write(const model_results& results);
  /// Whether that write has left none out.
  bool is_complete() const { return is_complete_; }
  bool has_point_without_vector() const;

  void add_obstacle(const std::string& id, std::string why) { obstacles_.emplace(id, std::move(why)); }
  /// What cannot be embedded anew, and why.
  const std::map<std::string, std::string>& obstacles() const { return obstacles_; }

 private:
  struct wanted_point {
    point data;
    std::string text;  ///< that is yet to be embedded
  };

  result<void> add_points(stored_document wanted, const stored_document& held);
  /// "" if it has none.
  std::string text_of(const stored_chunk& chunk) const;

  const collection_reader &source_, &replacement_;
  std::set<std::string> compared_;
  std::size_t bytes_ = 0;
  bool is_complete_ = true;
  std::vector<document_input> documents_;
  std::vector<operation> deletions_;
  std::vector<wanted_point> points_;
  std::map<std::string, std::string> obstacles_;
};

}  // namespace waggle::documents
