#include "net/qdrant/form_data.hpp"

#include <string>

#include "net/rest/form_reader.hpp"

namespace waggle::qdrant {

result<std::string_view> only_form_part(std::string_view content_type, std::string_view body, std::string_view name) {
  auto form = rest::form_reader::open(content_type, body);
  if (!form) return form.error();
  auto other_parts = failure::validation(
      "body", "must have exactly one part, named `" + std::string(name) + "`; options belong in the query");
  if (form->at_end()) return other_parts;
  const auto part = form->next();
  if (!part) return part.error();
  if (part->name != name || !form->at_end()) return other_parts;
  return part->content;
}

}  // namespace waggle::qdrant
