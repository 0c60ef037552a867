#pragma once
// Finds the collections of a streamed backup that have an id twice, in bounded memory. One thread at a time.
#include <boost/unordered/unordered_flat_set.hpp>
#include <random>
#include <string>
#include <vector>

#include "storage/backup/archive_reader.hpp"
#include "storage/stable_hash.hpp"

namespace waggle {

class duplicate_id_check {
 public:
  /// Takes each part of the file, in order.
  void add(const archive_part& part) {
    for (const auto& one : part.points) add_id(one.id.str());
    if (!part.ended) return;
    const auto subject = "Collection '" + part.ended->config.name + "' ";
    if (!current_.duplicate.empty())
      warn(subject + "has the id '" + current_.duplicate + "' more than once and cannot be restored");
    else if (!current_.ascending && part.ended->points > ids_max)
      warn(subject + "was checked only for duplicates of its first " + std::to_string(ids_max) + " ids");
    current_ = seen_ids();
  }
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  static constexpr std::size_t ids_max = 1'500'000, warnings_max = 20;
  struct seen_ids {
    boost::unordered_flat_set<std::uint64_t> hashes;
    std::string last, duplicate;
    bool ascending = true;  ///< then duplicates are neighbours, however many ids there are
  };

  void add_id(const std::string& id) {
    if (!current_.duplicate.empty()) return;
    const auto hash = finish_hash(std::hash<std::string>()(id) ^ seed_);
    if (id == current_.last || current_.hashes.contains(hash)) current_.duplicate = id;
    if (current_.hashes.size() < ids_max) current_.hashes.insert(hash);
    if (id < current_.last) current_.ascending = false;
    current_.last = id;
  }
  void warn(std::string text) {
    if (warnings_.size() < warnings_max)
      warnings_.push_back(std::move(text));
    else if (warnings_.size() == warnings_max)
      warnings_.emplace_back("Further collections have warnings");
  }

  const std::uint64_t seed_ = std::random_device()();  ///< so that a file cannot choose its buckets
  seen_ids current_;
  std::vector<std::string> warnings_;
};

}  // namespace waggle
