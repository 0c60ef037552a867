#pragma once
// What all these routes share: the envelope of an answer, `timeout` and `wait`, and the collection with the name of its vector. On the
// connection's thread.
#include <memory>
#include <string>
#include <string_view>

#include "net/qdrant/handlers.hpp"
#include "net/qdrant/members.hpp"
#include "net/qdrant/points.hpp"
#include "storage/payload/filter.hpp"
#include "storage/payload/filter_context.hpp"

namespace waggle::qdrant {

template <class T>
using reply = boost::asio::awaitable<result<T>>;

/// {"result": …, "status": "ok", "time": seconds}
http_response enveloped(const http_request& request, std::string_view result);
/// Refuses the members and query parameters that must not be ignored. `timeout`, in seconds, lowers the deadline: in the query, or in the body.
result<void> take_options(handler_context& c, request_kind kind, const json_value& body = {});
/// False while a node runs release 0.1.0, which knows neither the spellings of a UUID nor Qdrant's dialect of filters.
bool all_nodes_know_dialect(const handler_context& c);
/// The result of a write, which is done whether somebody waits for it or not.
http_response written(handler_context& c, const json_value& body, std::uint64_t operation_id);
std::string write_result(handler_context& c, const json_value& body, std::uint64_t operation_id);

struct open_collection {
  std::shared_ptr<const collection_reader> reader;
  vector_name vector;  ///< how its vector is called
  bool shards_know_dialect = true;

  const collection_config& config() const { return reader->record().config; }
  /// Every filter of these routes is parsed in this context.
  filter_context filters() const;
  /// The member `filter`; without one, every point matches.
  result<filter> read_filter(const json_value& body) const;
  /// Unlike on the native routes, a cosine collection accepts a zero vector.
  result<void> check_dimension(const std::vector<float>& values) const;
};
/// The collection that the path names. `views`: for searches.
reply<open_collection> open(handler_context& c, bool views);
reply<open_collection> open(handler_context& c, std::string name, bool views);

}  // namespace waggle::qdrant
