// Further names of collections. They lie in the tenant's catalog, where every route finds them.
#include "actors/operations/collections.hpp"
#include "actors/operations/write_run.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/rest/front_metrics.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::qdrant {
namespace {

constexpr std::size_t actions_max = 1000;

/// The changes, and a name by which one of the collections that they are about can be found.
struct alias_changes {
  change_aliases_op op;
  std::vector<std::string> known_by;
  std::vector<std::string_view> actions;
  bool only_deletes = true;
};

result<void> read_action(handler_context& c, const json_value& action, alias_changes& changes) {
  const auto name = [&](const json_value& object, std::string_view member) -> result<std::string> {
    const auto text = object[member];
    if (!text.is_string()) return failure::validation(member, "is required, and must be a string");
    // Another tenant's canonical name is the name of nothing here.
    if (member != "alias_name" && member != "new_alias_name") return c.scope.bare_name(text.as_string());
    auto parsed = collection_name::parse(c.scope.bare_name(text.as_string()), member);
    if (!parsed) return parsed.error();
    return parsed->str();
  };
  const auto create = action["create_alias"], remove = action["delete_alias"], rename = action["rename_alias"];
  if (create.present() + remove.present() + rename.present() != 1)
    return failure::validation("actions", "must each be one of create_alias, delete_alias and rename_alias");
  // Elsewhere an alias can carry a filter; here it would show the whole collection.
  if (auto checked = check_members(create, request_kind::new_alias); !checked) return checked;
  changes.actions.push_back(create.present() ? "create" : remove.present() ? "delete" : "rename");
  if (remove.present()) {
    const auto alias = name(remove, "alias_name");
    if (!alias) return alias.error();
    changes.op.changes.push_back({*alias, ""});
    changes.known_by.push_back(*alias);
    return {};
  }
  const auto alias = create.present() ? name(create, "alias_name") : name(rename, "new_alias_name");
  const auto of = create.present() ? name(create, "collection_name") : name(rename, "old_alias_name");
  if (!alias) return alias.error();
  if (!of) return of.error();
  changes.op.changes.push_back({*alias, *of});
  if (rename.present() && *of != *alias) changes.op.changes.push_back({*of, ""});
  changes.known_by.push_back(*of);
  changes.only_deletes = false;
  return {};
}

void write_aliases(json_writer& w, const collection_record& record) {
  for (const auto& alias : record.aliases)
    w.begin_object().member("alias_name", alias).member("collection_name", record.config.name).end_object();
}

}  // namespace

answer change_aliases(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::alias_changes, body->root()); !taken) co_return taken.error();
  // An alias may be taken from a collection that the key must not know of.
  if (c.scope.is_limited()) co_return failure(ec::forbidden, "A key that is limited to some collections cannot change aliases");
  rest::decoder fields(body->root());
  const auto actions = fields.array({"actions"});
  if (fields.failed()) co_return fields.fault();
  if (actions.size() > actions_max) co_return failure::validation("actions", "holds more than 1000 actions");
  alias_changes changes;
  for (const auto action : actions.as_array())
    if (auto read = read_action(c, json_value(action), changes); !read) co_return read.error();
  auto done = co_await ops::change_aliases(c, changes.op, changes.known_by, changes.only_deletes);
  for (const auto action : changes.actions) c.routes.counted().alias_action(action, done.has_value());
  if (!done) co_return done.error();
  co_return enveloped(c.http(), "true");
}

answer list_aliases(handler_context& c) {
  const auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("aliases").begin_array();
  for (const auto& one : *list) write_aliases(w, one.record);
  w.end_array().end_object();
  co_return enveloped(c.http(), out);
}

answer collection_aliases(handler_context& c) {
  const auto reader = co_await c.db.open_catalog(c.scope, c.scope.path_value(0));
  if (!reader) co_return reader.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("aliases").begin_array();
  write_aliases(w, (*reader)->record());
  w.end_array().end_object();
  co_return enveloped(c.http(), out);
}

}  // namespace waggle::qdrant
