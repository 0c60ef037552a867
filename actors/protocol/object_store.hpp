#pragma once
// Off-site storage for whole objects; net/objects implements it for S3. Coroutines on the caller's worker; any thread.
// A failure of the service is NOT_READY, with the reason in `log_text`.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"

namespace waggle {

/// For objects that fit in memory. A directory can be one too.
class small_object_store {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  virtual ~small_object_store() = default;
  virtual reply<void> put_small(std::string key, std::string content) = 0;
  /// The same, but it leaves an existing object alone, and then gives false.
  virtual reply<bool> create(std::string key, std::string content) = 0;
  /// These bytes, or fewer at its end. None: there is no such object.
  virtual reply<std::optional<std::string>> get_range(std::string key, std::uint64_t offset, std::size_t length) = 0;
  /// Succeeds if there is nothing.
  virtual reply<void> remove_small(std::string key) = 0;
  /// The same, with all versions that a versioned bucket keeps.
  virtual reply<void> destroy(std::string key) = 0;
  struct listed_object {
    std::string key;
    std::uint64_t bytes = 0;
  };
  struct listing {
    std::vector<listed_object> objects;
    bool has_more = false;
  };
  /// The next page of the keys that begin with `prefix` and sort behind `after`.
  virtual reply<listing> list(std::string prefix, std::string after) = 0;
  /// "" or "waggle/". The caller starts every key with it.
  virtual std::string prefix() const = 0;
};

class object_store : public small_object_store {
 public:
  /// Reads exactly `length` bytes at `offset`. Called on the blocking pool.
  using source = std::function<result<std::string>(std::uint64_t offset, std::size_t length)>;

  /// An atomic upload in several parts. `stop` ends it between two of them with SHUTTING_DOWN.
  virtual reply<void> put(std::string key, std::uint64_t bytes, source from, const std::atomic<bool>& stop) = 0;
  /// One part, which is empty past the end. None: there is no such object.
  virtual reply<std::optional<std::string>> get(std::string key, std::uint64_t offset) = 0;
  /// Also removes what an interrupted `put` left. Succeeds if there is nothing.
  virtual reply<void> remove(std::string key) = 0;
};

}  // namespace waggle
