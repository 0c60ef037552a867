#include "net/qdrant/point_writes.hpp"

#include <algorithm>
#include <set>

#include "actors/operations/inference.hpp"
#include "actors/operations/write.hpp"
#include "net/qdrant/strict_admission.hpp"
#include "net/qdrant/write_decoder.hpp"
#include "net/rest/operation_call.hpp"
#include "net/rest/step_rights.hpp"

namespace waggle::qdrant {
namespace {

result<void> authorize_filter(const handler_context& c, request_kind kind, bool by_filter) {
  if (kind != request_kind::delete_points || !by_filter) return {};
  return c.checks.authorize(*c.who, 'D', "delete_by_filter");
}

rest::operation_call call_of(const write_request& request, const std::string& collection) {
  const auto& route = operation_of(request);
  return {"qdrant", route.method, route.path, {collection}};
}

reply<void> authorize_writes(handler_context& c, const std::string& collection,
                             std::span<const write_request> requests) {
  std::set<request_kind> allowed;
  for (const auto& request : requests) {
    const auto kind = operation_of(request).kind;
    if (allowed.insert(kind).second) {
      const auto route = rest::route_of(c, call_of(request, collection));
      if (!route) co_return route.error();
      if (const auto may = co_await rest::authorize_step(c, **route, collection); !may) co_return may;
    }
    if (auto may = authorize_filter(c, kind, request.target.matching.has_value()); !may) co_return may;
  }
  co_return result<void>();
}

/// For the tokens of the longest document that strict mode has to measure.
std::size_t measured_token_bytes(const strict_limits& limits, std::span<const write_request> requests) {
  std::size_t longest = 0;
  for (const auto& request : requests)
    for (const auto& one : request.documents)
      if (limits.sparse_lengths.contains(one.vector)) longest = std::max(longest, one.source.text.size());
  return sizeof(std::string) * longest;
}

reply<void> admit_writes(handler_context& c, const open_collection& in, std::span<const write_request> requests,
                         std::uint64_t timeout_s) {
  for (const auto& request : requests)
    if (auto fine = check_documents(c, in.reader->record(), in.vectors, request.documents); !fine) co_return fine;
  if (!in.schema->strict()) co_return result<void>();
  if (const auto bytes = measured_token_bytes(*in.schema->strict(), requests); bytes != 0)
    if (const auto room = co_await c.scope.reserve_input(bytes); !room) co_return room;
  const strict_request asked = strict_writes{requests};
  if (const auto allowed = co_await admit_strictly(c, in, asked, timeout_s); !allowed) co_return allowed;
  std::set<request_kind> measured;
  for (const auto& request : requests) {
    if (request.frees_room()) break;
    if (!measured.insert(operation_of(request).kind).second) continue;
    if (const auto fits = co_await check_strict_size(c, in, request); !fits) co_return fits;
  }
  co_return result<void>();
}

/// Opens the collection again: under the rights of this step, and with what the earlier ones wrote.
reply<std::uint64_t> write_step(rest::handler_context& admitted, write_request& request, std::uint64_t timeout_s,
                                bool checks_size) {
  constexpr std::uint64_t longest_s = 86'400;
  auto& head = admitted.http();
  const auto timeout_us = static_cast<std::int64_t>(std::min(timeout_s, longest_s)) * 1'000'000;
  if (timeout_us != 0) head.deadline_steady_us = std::min(head.deadline_steady_us, head.arrived_steady_us + timeout_us);
  const auto in = co_await ops::open(admitted, admitted.scope.path_value(0), request.target.matching.has_value());
  if (!in) co_return in.error();
  if (checks_size && in->schema->strict())
    if (const auto fits = co_await check_strict_size(admitted, *in, request); !fits) co_return fits.error();
  const auto done = co_await ops::run_write(admitted, in->name, request, in->reader);
  if (!done) co_return done.error();
  co_return done->operation_id;
}

}  // namespace

reply<open_collection> open_for_write(handler_context& c, request_kind kind, bool by_filter) {
  if (auto may = authorize_filter(c, kind, by_filter); !may) co_return may.error();
  co_return co_await ops::open(c, c.scope.path_value(0), by_filter);
}

reply<std::uint64_t> write_one(handler_context& c, const open_collection& in, write_request& request,
                               std::uint64_t timeout_s) {
  const std::span<const write_request> one(&request, 1);
  if (const auto admitted = co_await admit_writes(c, in, one, timeout_s); !admitted) co_return admitted.error();
  const auto done = co_await ops::run_write(c, in.name, request, in.reader);
  if (!done) co_return done.error();
  co_return done->operation_id;
}

reply<std::vector<std::uint64_t>> write_all(handler_context& c, const open_collection& in,
                                            std::span<batched_write> writes, std::uint64_t timeout_s) {
  std::vector<write_request> requests;
  requests.reserve(writes.size());
  std::size_t weight = 0;
  for (auto& one : writes) {
    weight += requests.emplace_back(std::move(one.request)).size() + 1;
    timeout_s = std::max(timeout_s, one.timeout_s);
  }
  if (const auto may = co_await authorize_writes(c, in.name, requests); !may) co_return may.error();
  if (const auto admitted = co_await admit_writes(c, in, requests, timeout_s); !admitted) co_return admitted.error();
  if (const auto room = co_await ops::check_room_for_writes(c, in.reader, requests); !room) co_return room.error();
  std::vector<std::uint64_t> operation_ids;
  bool after_deletion = false;  // the collection's size at that step was not known in advance
  for (std::size_t i = 0; i < requests.size(); ++i) {
    auto request = std::move(requests[i]);
    auto call = call_of(request, in.name);
    call.identity = writes[i].body;
    call.input_bytes = c.scope.input_bytes() * (request.size() + 1) / weight;
    const rest::typed_body<std::uint64_t> step = [&](rest::handler_context& admitted) {
      return write_step(admitted, request, writes[i].timeout_s, after_deletion);
    };
    const auto done = co_await rest::run_operation(c, call, step);
    if (!done) co_return done.error();
    operation_ids.push_back(*done);
    after_deletion = after_deletion || request.frees_room();
  }
  co_return operation_ids;
}

}  // namespace waggle::qdrant
