#include "tools/wagglectl/import/payload_builder.hpp"

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {

void payload_builder::add(std::string_view name, std::string_view json) {
  constexpr std::string_view prefix = "source_";
  constexpr std::size_t prefixes_max = 8;  // An object can repeat a name any number of times.
  if (!options_.payload_wanted(name)) return;
  std::string key(name);
  if (key == "content" && !text_.empty()) {
    std::string text;
    append_json_string(text, text_);
    if (json == text) return;
    key.insert(0, prefix);
  }
  for (auto taken = values_.find(key); taken != values_.end(); taken = values_.find(key)) {
    if (std::string_view(out_).substr(taken->second.first, taken->second.second) == json) return;
    if (key.size() < name.size() + prefixes_max * prefix.size())
      key.insert(0, prefix);
    else
      key += std::to_string(values_.size());
  }
  if (key != name)
    renamings_.push_back(in_quotes(name) + " is taken in the payload, so the value is in " + in_quotes(key));
  out_ += out_.empty() ? '{' : ',';
  append_json_string(out_, key);
  out_ += ':';
  values_.emplace(std::move(key), std::pair(out_.size(), json.size()));
  out_ += json;
}

void payload_builder::add_members(const json_value& object) {
  for (const auto member : object.as_object()) add(member.key, json_value(member.value).to_text());
}

std::string payload_builder::finish() {
  if (!out_.empty()) out_ += '}';
  return std::move(out_);
}

}  // namespace waggle::ctl
