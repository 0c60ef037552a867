#include "net/console/routes.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include "net/console/files.hpp"

namespace waggle::console {
namespace {

using rest::needs;

/// `trusted-types 'none'` allows no policy, so the browser refuses every way to turn a string into markup or code.
constexpr std::string_view content_security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

result<http_response> serve(const http_request& request, std::string_view name) {
  const auto all = files();
  const auto found = std::ranges::find(all, name, &file::name);
  if (found == all.end()) return failure(ec::route_not_found);
  const bool cached = request.header("If-None-Match").value_or("").find(found->entity_tag) != std::string_view::npos;
  auto response = rest::text_response(cached ? std::string() : std::string(found->content), cached ? 304 : 200,
                                      found->content_type);
  // The tag is weak because the server may compress the body. `no-cache` makes a browser notice an upgrade at once.
  response.headers.push_back({"ETag", "W/" + std::string(found->entity_tag)});
  response.headers.push_back({"Cache-Control", "no-cache"});
  response.headers.push_back({"Content-Security-Policy", std::string(content_security_policy)});
  return response;
}

/// The page's links are relative, so that it works below any prefix of a proxy. They resolve only from `/ui`.
http_response redirect_to_page() {
  auto response = rest::text_response("", 308);
  response.headers.push_back({"Location", "../ui"});
  return response;
}

rest::answer page_route(rest::handler_context& c) {
  if (c.http().raw_path.ends_with('/')) co_return redirect_to_page();
  co_return serve(c.http(), "index.html");
}

rest::answer file_route(rest::handler_context& c) { co_return serve(c.http(), c.http().segments.back()); }

// clang-format off
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): rows are built at compile time
constinit const rest::route_group<rest::handler_context> console_routes = {
    {"GET", "/ui", needs::nothing, "console", page_route, "The web console", ""},
    {"GET", "/ui/{file}", needs::nothing, "console", file_route, "A script, style sheet or image of the web console", ""},
};
// clang-format on

}  // namespace

void add_routes(rest::route_table& table) { table.add(console_routes); }

}  // namespace waggle::console
