#include "net/rest/step_rights.hpp"

#include "actors/operations/admission.hpp"

namespace waggle::rest {

boost::asio::awaitable<result<void>> authorize_step(handler_context& c, const route& to,
                                                    const std::string& collection) {
  const auto& who = *c.who;
  if (auto may = c.checks.authorize(who, to.permission, to.function); !may || !who.scopes) co_return may;
  const char needed = c.config.cluster.enabled ? ops::multi_tenant_class(to.permission, to.function) : to.permission;
  const scoped_access access{&*who.scopes, needed, to.function, c.config.auth.read_write_manages_collections};
  call_context step(c.scope.who(), c.scope.deadline_us(), access);
  // A scope can name an alias, which only the catalog resolves.
  const auto opened = co_await c.db.open_catalog(step, collection);
  if (!opened && info(opened.error().code).http_status == 403) co_return opened.error();
  co_return result<void>();
}

}  // namespace waggle::rest
