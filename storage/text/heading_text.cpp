#include "storage/text/heading_text.hpp"

#include <cmark.h>

#include <memory>

#include "storage/text/document_sections.hpp"

namespace waggle {

std::string heading_text(std::string_view title) {
  if (const auto id = title.rfind("{#"); id != 0 && id != std::string_view::npos && title.ends_with('}'))
    title = trim_space(title.substr(0, id));
  if (title.find_first_of("*_`[<&\\") == std::string_view::npos) return std::string(title);
  const auto line = "# " + std::string(title);
  const std::unique_ptr<cmark_node, decltype(&cmark_node_free)> root(
      cmark_parse_document(line.data(), line.size(), CMARK_OPT_DEFAULT), cmark_node_free);
  const std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)> nodes(cmark_iter_new(root.get()), cmark_iter_free);
  std::string text;
  while (cmark_iter_next(nodes.get()) != CMARK_EVENT_DONE) {
    auto* node = cmark_iter_get_node(nodes.get());
    if (const auto type = cmark_node_get_type(node); type == CMARK_NODE_TEXT || type == CMARK_NODE_CODE)
      text += cmark_node_get_literal(node);
  }
  const auto shown = trim_space(text);
  return std::string(shown.empty() ? title : shown);
}

}  // namespace waggle
