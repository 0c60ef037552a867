#pragma once
// The sections of a document: what lies between its headings and page breaks. Pure; any thread.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace waggle {

/// Both have underlined headings, as in reStructuredText. Only `markdown` has `#` and AsciiDoc's `=` before a heading,
/// code fences and front matter.
enum class text_syntax : std::uint8_t { markdown, plain };

inline constexpr std::string_view white_space = " \t\n\v\f\r";
std::string_view trim_space(std::string_view text);

inline constexpr std::size_t front_matter_bytes_max = 8192;
/// YAML between lines of `---`, or TOML between lines of `+++`.
struct front_matter {
  std::string_view text;
  std::size_t end = 0;  ///< behind its last line; 0 if the document has none
  bool is_toml = false;
};
front_matter front_matter_of(std::string_view document);

/// Offsets are into the document. A section ends where the next begins.
struct document_section {
  std::size_t begin = 0;
  std::size_t text = 0;                    ///< behind the front matter
  std::size_t body = 0;                    ///< behind the headings that it begins with
  std::vector<std::string_view> headings;  ///< that it stands under, the outermost first
};

/// At least one. Each has more than white space, if the document has. A form feed ends a page.
std::vector<document_section> sections_of(std::string_view document, text_syntax syntax);

}  // namespace waggle
