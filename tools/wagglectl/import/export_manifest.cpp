#include "tools/wagglectl/import/export_manifest.hpp"

#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>

#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {

std::vector<exported_collection> read_export_manifest(const std::filesystem::path& folder) {
  const std::ifstream in(folder / "manifest.json", std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();
  json_parser parser;
  const auto manifest = parser.parse(text.str());
  std::vector<exported_collection> all;
  if (!manifest || !(*manifest)["tenant_id"].is_string() || !(*manifest)["collections"].is_array()) return all;
  for (const auto element : (*manifest)["collections"].as_array()) {
    const json_value declared(element);
    if (!declared["files"].is_array()) continue;
    exported_collection one;
    for (const auto file : declared["files"].as_array())
      one.files.push_back(std::filesystem::path(text_of(json_value(file))).filename().string());
    if (one.files.empty()) continue;
    one.name = text_of(declared["name"]);
    declared["dimension"].get_uint64(one.dimension);
    one.metric = text_of(declared["metric"]);
    one.embedding_provider = text_of(declared["embedding_provider"]);
    one.vector_source = text_of(declared["vector_source"]);
    if (declared["text_analysis"].is_object()) one.text_analysis = declared["text_analysis"].to_text();
    one.has_named_vectors = declared["named_vectors"].is_object();
    for (const std::string_view name : {"description", "datatype", "optional_vector", "named_vectors"})
      if (const auto member = declared[name]; !member.missing())
        one.members.append(",\"").append(name).append("\":").append(member.to_text());
    all.push_back(std::move(one));
  }
  return all;
}

}  // namespace waggle::ctl
