#pragma once
// The deltas that a shard has received and no view shows yet. Owned by the shard actor, on its thread.
#include <caf/typed_event_based_actor.hpp>
#include <functional>
#include <list>
#include <memory>

#include "actors/runtime/message.hpp"
#include "base/function_ref.hpp"
#include "storage/apply/deltas.hpp"
#include "storage/shard/shard_core.hpp"

namespace waggle {

class delta_queue {
 public:
  using acknowledgement = caf::typed_response_promise<result<bool>>;
  enum class progress : std::uint8_t {
    whole,
    partial,    ///< the turn's room is used up
    large_row,  ///< the next row is for `take_large_row`
    reload,     ///< the store has changes that no delta lists
  };

  /// With `early`, deltas are acknowledged at once, until they add up to half a segment.
  void push(std::shared_ptr<shard_delta> delta, acknowledgement shown, bool early);
  std::size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }
  /// No view may be published then.
  bool is_partly_applied() const {
    return in_staged_write_ || (!empty() && entries_.front().rows_taken + entries_.front().deletes_taken > 0);
  }
  /// Some deltas of a staged write are applied, and others are to come.
  bool in_staged_write() const { return in_staged_write_; }
  bool needs_reload(seq_no loaded_to) const;

  /// Applies the first delta's rows and then its deletes, while there is `room`. Changes up to
  /// `loaded_to` are skipped. An error means that memory and store disagree.
  result<progress> apply_front(shard_core& core, seq_no loaded_to, std::size_t& room, bool stops_at_large_row);
  /// Indexing its words takes too long for a worker. Run the result before the next `apply_front`, which reports
  /// its error.
  std::function<void()> take_large_row(std::shared_ptr<shard_core> core);
  /// Removes the first delta, calls `publish`, and acknowledges it.
  void finish_front(function_ref<void()> publish);
  /// After a load: takes the deltas up to the last one that a view may show.
  delta_queue take_finished();
  /// After a load that `needs_reload` accepts. Goes on after an error, and returns the last.
  result<void> apply_all(shard_core& core, seq_no loaded_to);
  /// Empties the queue.
  void acknowledge_all();

 private:
  struct entry {
    std::shared_ptr<shard_delta> delta;
    acknowledgement shown;
    std::size_t rows_taken = 0, deletes_taken = 0;

    bool needs_reload(seq_no loaded_to) const { return delta->reload && delta->counters.last_seq > loaded_to; }
    result<progress> apply(shard_core& core, seq_no loaded_to, std::size_t& room, bool stops_at_large_row);
    void acknowledge();
  };

  std::list<entry> entries_;
  std::shared_ptr<result<void>> large_row_;
  std::uint64_t early_bytes_ = 0;
  bool in_staged_write_ = false;
};

}  // namespace waggle
