#include "net/rest/item_report.hpp"

#include <algorithm>

#include "base/text_out.hpp"
#include "net/http/error_body.hpp"

namespace waggle::rest {
namespace {

std::string first_item_error(std::string_view report, ec code) {
  json_parser parser;
  const auto root = parser.parse(report);
  const auto items = root ? (*root)[(*root)["results"].present() ? "results" : "documents"] : json_value();
  const auto error =
      items.is_array() && items.size() > 0 ? json_value(*items.as_array().begin())["error"] : json_value();
  return std::string(error.is_string() ? error.as_string() : info(code).text);
}

}  // namespace

void begin_item(json_writer& w, std::size_t index, ec code, const std::string& error) {
  w.begin_object().member("index", index).member("status", code == ec::ok ? "ok" : "error");
  if (code == ec::ok) return;
  const auto shown = shown_to_clients(failure(code, error));
  w.member("code", info(shown.code).name).member("error", shown.message);
}

http_response item_report(handler_context& c, std::string body) {
  const auto code = c.scope.seen().batch_outcome.value_or(ec::ok);
  if (code == ec::ok) return json_response(std::move(body));
  const auto why = shown_to_clients(failure(code, "No item has succeeded. The first: " + first_item_error(body, code)));
  std::string out;
  json_writer w(out);
  w.begin_object().member("error_type", error_type_of(why.code)).member("code", info(why.code).name);
  w.member("error", why.message).member("message", why.message).member("status_code", no_item_succeeded);
  w.member("request_id", c.http().correlation_id).member_raw("details", "{}").end_object();
  out.back() = ',';
  return json_response(out.append(body, 1), no_item_succeeded);
}

http_response deletion_item_report(handler_context& c, const ops::write_result& done, std::string body) {
  const auto is_absent = [](const ops::batch_item& item) { return item.code == ec::vector_not_found; };
  return std::ranges::all_of(done.items, is_absent) ? json_response(std::move(body)) : item_report(c, std::move(body));
}

}  // namespace waggle::rest
