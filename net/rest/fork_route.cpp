// POST /collections/{name}/fork.
#include "actors/operations/forks.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

answer fork_collection(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto wanted = fields.text({"new_name"});
  if (fields.failed()) co_return fields.fault();
  const auto name = collection_name::parse(c.scope.bare_name(wanted), "new_name");
  if (!name) co_return name.error();
  const auto done = co_await ops::fork_collection(c, c.scope.path_value(0), name->str());
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("collection", name->str());
  w.member("vector_count", done->inserted).member("size_bytes", done->bytes_added).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
