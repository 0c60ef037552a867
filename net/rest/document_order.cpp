#include "net/rest/document_order.hpp"

#include <boost/algorithm/string/case_conv.hpp>
#include <locale>

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "storage/payload/order_key.hpp"

namespace waggle::rest {

bool ordered_page::precedes::operator()(const place& a, const place& b) const {
  if (a.value == b.value) return a.id < b.id;
  return descending && a.value.index() == b.value.index() ? b.value < a.value : a.value < b.value;
}

ordered_page::place ordered_page::place_of(json_value value, std::string id) {
  constexpr std::size_t text_bytes_max = 256;  // a cursor travels in a URL
  if (const auto number = order_key(value)) return {*number, std::move(id), value.to_text()};
  if (!value.is_string()) return {std::monostate(), std::move(id), "null"};
  auto text = value.as_string().substr(0, text_bytes_max);
  while (!is_utf8(text)) text.remove_suffix(1);
  place made{boost::algorithm::to_lower_copy(std::string(text), std::locale::classic()), std::move(id), {}};
  append_json_string(made.json, text);
  return made;
}

ordered_page::ordered_page(std::string_view key, payload_path path, bool descending, std::size_t limit)
    : order_(cursor_mark + std::string(key) + (descending ? '>' : '<')),
      path_(std::move(path)),
      is_by_id_(key == "id"),
      limit_(limit),
      first_(precedes{descending}) {}

result<ordered_page> ordered_page::begin(std::string_view key, bool descending, std::size_t limit,
                                         std::string_view cursor) {
  auto path = payload_path::parse(key, "order_by");
  if (!path) return path.error();
  ordered_page page(key, std::move(*path), descending, limit);
  if (cursor.empty()) return page;
  json_parser parser;
  const auto last = parser.parse(cursor.starts_with(page.order_) ? cursor.substr(page.order_.size()) : "");
  if (!last || !(*last)["id"].is_string())
    return failure::validation("cursor", "is not a `next_cursor` of this `order_by` and `direction`");
  page.after_ = place_of((*last)["value"], std::string((*last)["id"].as_string()));
  return page;
}

void ordered_page::offer(documents::document_summary one) {
  thread_local json_parser parser;
  std::string id;
  if (is_by_id_) json_writer(id).begin_object().member("id", one.id).end_object();
  json_value value;
  if (const auto metadata = parser.parse(is_by_id_ ? id : one.info.metadata))
    path_.any(*metadata, [&value](const json_value& found) {
      value = found;
      return true;
    });
  auto at = place_of(value, one.id);
  if (after_ && !first_.key_comp()(*after_, at)) return;
  const auto bytes = one.info.metadata.size();
  if (first_.emplace(std::move(at), std::move(one)).second) bytes_ += bytes;
  if (first_.size() <= limit_) return;
  bytes_ -= first_.extract(std::prev(first_.end())).mapped().info.metadata.size();
  has_more_ = true;
}

documents::document_page ordered_page::finish() && {
  documents::document_page page;
  if (has_more_) {
    const auto& last = first_.rbegin()->first;
    json_writer(page.next).begin_object().member_raw("value", last.json).member("id", last.id).end_object();
    page.next.insert(0, order_);
  }
  for (auto& [at, one] : first_) page.documents.push_back(std::move(one));
  return page;
}

}  // namespace waggle::rest
