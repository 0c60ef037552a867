#include "tools/wagglectl/documents/renames.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>

namespace waggle::ctl {
namespace {

/// `takers`: by source, the file that has its document's content now.
std::vector<std::uint32_t> takers_first(std::span<const hashed_file> files,
                                        const std::map<std::string_view, std::uint32_t>& takers) {
  std::vector<std::uint32_t> order;
  std::vector<bool> is_placed(files.size());
  for (std::uint32_t first = 0; first < files.size(); ++first) {
    const auto chain = std::ssize(order);
    for (auto file = first; !is_placed[file];) {
      is_placed[file] = true;
      order.push_back(file);
      if (const auto taker = takers.find(files[file].source); taker != takers.end()) file = taker->second;
    }
    std::reverse(order.begin() + chain, order.end());
  }
  return order;
}

}  // namespace

renames find_renames(std::span<const hashed_file> files, const known_documents& known,
                     const document_origins& origins) {
  std::map<std::string_view, std::string_view> contents;
  for (const auto& file : files)
    if (!file.content.empty()) contents.emplace(file.source, file.content);
  std::multimap<std::string, std::string> left_behind;  // ids by content
  std::set<std::string_view> unchanged;
  for (const auto& [id, document] : known) {
    const auto now = contents.find(document.source);
    const auto content = content_hash(document.hash);
    if (now != contents.end() && now->second == content)
      unchanged.insert(document.source);
    else if (now != contents.end() || origins.is_gone(document.source))
      left_behind.emplace(content, id);
  }
  const auto name_of = [](const std::string& source) { return std::filesystem::path(source).filename(); };
  renames found;
  std::map<std::string_view, std::uint32_t> takers;
  for (std::uint32_t file = 0; file < files.size(); ++file) {
    if (files[file].content.empty() || unchanged.contains(files[file].source)) continue;
    std::vector<std::string> all, moved;
    const auto [first, last] = left_behind.equal_range(files[file].content);
    for (const auto& [content, id] : std::ranges::subrange(first, last)) {
      all.push_back(id);
      if (name_of(known.at(id).source) == name_of(files[file].source)) moved.push_back(id);
    }
    if (moved.size() == 1) all = moved;
    if (all.size() == 1) takers.emplace(known.at(all.front()).source, file);
    if (!all.empty()) found.earlier_ids.emplace(file, std::move(all));
  }
  found.order = takers_first(files, takers);
  return found;
}

}  // namespace waggle::ctl
