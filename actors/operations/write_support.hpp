#pragma once
// What the writing handlers share: naming the collection, making it on first use, checking vectors, reporting items.
#include <chrono>
#include <optional>

#include "net/rest/handler.hpp"
#include "net/rest/shapes.hpp"

namespace waggle::rest {

class stopwatch {
 public:
  std::int64_t ms() const { return us() / 1000; }
  double seconds() const { return static_cast<double>(us()) / 1e6; }
  std::int64_t us() const {
    return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - start_).count();
  }

 private:
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

/// The body's `collection`, else header X-Waggle-Collection, else 400.
result<std::string> collection_of(handler_context& c, json_value root);
/// Opens the collection. If it is missing, and the tenant has room for the points that are `coming`, it is made with the configured defaults and
/// the dimension of the first of them.
boost::asio::awaitable<result<std::shared_ptr<const collection_reader>>> open_or_create(
    handler_context& c, std::string name, std::vector<const point*> coming);
/// The configuration of the collection, or the one that `open_or_create` would give it.
boost::asio::awaitable<result<collection_config>> config_or_defaults(handler_context& c, std::string name);
/// Dimension (400 DIMENSION_MISMATCH with details{expected,actual}) and, for cosine, a length that is not zero.
result<void> check_vector(const collection_config& config, const std::vector<float>& vector);
result<void> batch_fits(handler_context& c, json_value list, std::string_view field);
/// `config.atomic` of a batch: all of its items are written, or none.
result<bool> read_atomic(json_value root);
/// Before an atomic batch is written: refuses it if an item is invalid, or if the write could reach only some shards.
database::reply<void> check_atomic(handler_context& c, const batch_answer& batch);

/// CONFLICT while a node of the cluster runs a version that can't apply the log's newest operations, known `since` (peer_wire::speaks).
result<void> all_know_newest_operations(const handler_context& c, std::uint32_t since = 4);
std::shared_ptr<write_command> command_of(handler_context& c);
std::shared_ptr<write_command> command_of(handler_context& c, operation op);
void set_error(batch_item& row, const failure& f);
/// Of the write that was just done: microseconds since 1970, which say nothing of what others write. Of a request that may be repeated
/// the same number each time.
std::uint64_t operation_id(const handler_context& c);
/// The first item that failed, as the answer of a request that is one unit.
std::optional<failure> first_failure(const write_outcome& outcome);
/// Of a write that some shards have done and others refused (ADR 0046): why, and that it is done in part.
std::optional<failure> first_refusal(const write_outcome& outcome);

}  // namespace waggle::rest
