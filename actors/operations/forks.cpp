#include "actors/operations/forks.hpp"

#include <utility>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/format_gate.hpp"

namespace waggle::ops {
namespace {

reply<void> ask_adviser_about_fork(context& c, const std::string& source, const std::string& new_name) {
  // One that is there is a conflict, or this request's own earlier attempt.
  const auto there = co_await c.db.open_catalog(c.scope, new_name);
  if (there) co_return result<void>();
  const auto reader = co_await c.db.open_catalog(c.scope, source);
  if (!reader) co_return reader.error();
  const auto size = co_await c.db.summarize(c.scope, *reader);
  if (!size) co_return size.error();
  co_return co_await may_add_collection(c, size->counters.points);
}

}  // namespace

reply<write_outcome> fork_collection(context& c, std::string source, std::string new_name) {
  if (!c.scope.may_use(new_name))
    co_return failure(ec::forbidden, "The key's scopes do not let it manage a collection '" + new_name + "'");
  if (!format_gate::allows(format_gate::release_0_4)) co_return format_gate::not_finalized("A fork");
  if (c.checks.adviser() != nullptr) {
    const auto may = co_await ask_adviser_about_fork(c, source, new_name);
    if (!may) co_return may.error();
  }
  auto command = command_of(c, fork_collection_op{std::move(new_name)});
  co_return co_await c.db.write(c.scope, std::move(source), std::move(command));
}

}  // namespace waggle::ops
