#pragma once
// The versions of a graph that a node knows: the committed one, and those that it has proposed, each on top of the one
// before. Only the store's stamp says which is committed. Pure; one thread at a time.
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "storage/graph/version.hpp"

namespace waggle {

class version_chain {
 public:
  enum class fate : std::uint8_t { proposed, committed, abandoned };
  /// Changed by the chain, and read under the same lock.
  using fate_ptr = std::shared_ptr<fate>;
  /// Versions that left the chain. Freeing them may take long, so the caller does it outside its lock.
  using garbage = std::vector<graph_version_ptr>;

  /// Null if it has to be loaded.
  const graph_version_ptr& committed() const { return committed_; }
  /// What the next writer builds on.
  const graph_version_ptr& head() const { return proposed_.empty() ? committed_ : proposed_.back().version; }
  /// Null if the head is committed.
  fate_ptr fate_of_head() const { return proposed_.empty() ? nullptr : proposed_.back().outcome; }

  /// The store has this stamp now.
  void observe(std::uint64_t stamp, garbage& out);
  /// Has no effect while a committed version is known.
  void install(graph_version_ptr loaded);
  void propose(std::uint64_t base_stamp, graph_version_ptr version);
  /// A proposal has its answer, and the stamp was observed since. Unless the version is committed by now, nobody builds
  /// on it any more. `in_doubt`: it may still be applied.
  void settle(const graph_version& version, bool in_doubt, garbage& out);
  void clear(garbage& out);

 private:
  struct proposal {
    graph_version_ptr version;
    fate_ptr outcome;
  };

  void abandon_from(std::size_t first);
  void keep_in_doubt(graph_version_ptr version);

  graph_version_ptr committed_;
  std::deque<proposal> proposed_;
  /// Abandoned, but not refused. One that is applied after all saves loading the graph.
  std::deque<graph_version_ptr> doubtful_;
};

}  // namespace waggle
