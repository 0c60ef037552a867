#pragma once
// What `database` needs for collections that are in a bucket; actors/offload implements it. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <memory>

#include "base/error.hpp"

namespace waggle {

class call_context;
class collection_reader;
struct collection_record;

/// Both calls fail with NOT_READY shortly before the request's deadline; the work goes on.
class offload_access {
 public:
  virtual ~offload_access() = default;
  /// A reader of the fetched object, and starts the onload. Null: the collection is no longer offloaded.
  virtual boost::asio::awaitable<result<std::shared_ptr<const collection_reader>>> open(call_context& scope,
                                                                                        const collection_record& record,
                                                                                        bool views) = 0;
  /// Returns when the points are back in the store.
  virtual boost::asio::awaitable<result<void>> onload(call_context& scope, const collection_record& record) = 0;
};

}  // namespace waggle
