#pragma once
// The files that `waggle-extract` reads, for imports and uploads alike. Immutable; any thread.
#include <array>
#include <string_view>

namespace waggle {

struct extracted_kind {
  std::string_view ending;  ///< in lower case, without the dot
  std::string_view format;  ///< as the extractor calls it
  /// It tells the extractor's service the formats that have no signature.
  std::string_view media_type = "application/octet-stream";
};

inline constexpr auto extracted_kinds = std::to_array<extracted_kind>({
    {"pdf", "pdf"},
    {"docx", "docx"},
    {"docm", "docx"},
    {"pptx", "pptx"},
    {"pptm", "pptx"},
    {"xlsx", "xlsx"},
    {"xlsm", "xlsx"},
    {"odt", "odt"},
    {"odp", "odp"},
    {"ods", "ods"},
    {"rtf", "rtf"},
    {"epub", "epub"},
    {"eml", "eml", "message/rfc822"},
    {"msg", "msg"},
    {"ipynb", "ipynb", "application/x-ipynb+json"},
    {"tif", "tiff"},
    {"tiff", "tiff"},
    {"html", "html", "text/html"},
    {"htm", "html", "text/html"},
    {"xhtml", "html", "text/html"},
});

}  // namespace waggle
