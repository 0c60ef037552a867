#pragma once
// Parses the body of an S3 response. Pure.
#include <pugixml.hpp>
#include <string_view>

namespace waggle {

/// Empty if the body is no XML.
inline pugi::xml_document xml_of(std::string_view body) {
  pugi::xml_document document;
  document.load_buffer(body.data(), body.size());
  return document;
}

}  // namespace waggle
