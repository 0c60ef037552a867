#include "net/qdrant/documents.hpp"

#include <string>

#include "actors/operations/known_members.hpp"
#include "net/qdrant/members.hpp"

namespace waggle::qdrant {

result<ops::document> read_document(const json_value& json, std::string_view field) {
  if (json["image"].present() || json["object"].present())
    return unsupported(field, "inference from an image or object with a model is not supported; send its vector");
  if (auto known = ops::only_members(json, field, {"text", "model", "options"}); !known) return known.error();
  const auto text = json["text"], options = json["options"];
  if (!text.is_string()) return failure::validation(std::string(field) + ".text", "must be a string");
  if (!json["model"].is_string())
    return failure::validation(std::string(field) + ".model",
                               R"(is required to make a vector of a text; name a provider, or "Qdrant/bm25")");
  ops::document read{std::string(text.as_string()), std::string(json["model"].as_string()), {}};
  if (options.size() > 0) read.options = options.to_text();
  constexpr std::size_t options_bytes_max = 65536;
  if ((!options.missing() && !options.is_object()) || read.options.size() > options_bytes_max)
    return failure::validation(std::string(field) + ".options", "must be an object of at most 64 KiB");
  return read;
}

}  // namespace waggle::qdrant
