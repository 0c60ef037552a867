#include "actors/operations/uuid_ids.hpp"

#include <algorithm>
#include <cctype>
#include <map>

#include "actors/operations/chunked_texts.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle::ops {
namespace {

/// By canonical UUID. The order of the spellings is fixed, so that concurrent upserts choose the same one.
using spellings_by_uuid = std::map<std::string, std::vector<std::string>>;

/// Adds each form in lowercase and in uppercase, and `id` itself, which may mix the cases.
void add_spellings(const std::string& id, spellings_by_uuid& all) {
  const auto uuid = canonical_uuid(id);
  if (!uuid) return;
  auto& spellings = all[*uuid];
  const auto add = [&](const std::string& one) {
    if (std::ranges::find(spellings, one) == spellings.end()) spellings.push_back(one);
  };
  auto upper = *uuid;
  for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  for (auto form : {*uuid, upper}) {
    add(form);
    add("{" + form + "}");
    add("urn:uuid:" + form);
    std::erase(form, '-');
    add(form);
  }
  add(id);
}

/// Those of `wanted` that are the id of a point.
result<spellings_by_uuid> spellings_of_points(const collection_reader& reader, const spellings_by_uuid& wanted) {
  std::vector<std::string> ids;
  for (const auto& [uuid, spellings] : wanted) ids.insert(ids.end(), spellings.begin(), spellings.end());
  spellings_by_uuid stored;
  const auto read = reader.get_each(
      ids,
      [&](const std::string& id, std::optional<point_record>& found) {
        if (found) stored[canonical_uuid(id).value_or(id)].push_back(id);
        return true;
      },
      /*needs_vectors=*/false);
  if (!read) return read.error();
  return stored;
}

/// No other spelling would find a point that is stored under such a UUID.
bool has_mixed_case(std::string_view uuid) {
  const auto digits = uuid.substr(uuid.rfind(':') + 1);
  return digits.find_first_of("abcdef") != std::string_view::npos &&
         digits.find_first_of("ABCDEF") != std::string_view::npos;
}

}  // namespace

result<std::vector<std::vector<std::string>>> stored_ids(const collection_reader& reader,
                                                         const std::vector<std::string>& ids) {
  spellings_by_uuid wanted;
  for (const auto& id : ids) add_spellings(id, wanted);
  auto stored = spellings_of_points(reader, wanted);
  if (!stored) return stored.error();
  std::vector<std::string> absent;
  for (const auto& [uuid, spellings] : wanted)
    if (!stored->contains(uuid)) absent.insert(absent.end(), spellings.begin(), spellings.end());
  const auto texts = texts_among(reader, absent);
  if (!texts) return texts.error();
  for (const auto& [id, chunks] : *texts) (*stored)[canonical_uuid(id).value_or(id)].push_back(id);

  std::vector<std::vector<std::string>> all;
  for (const auto& id : ids) {
    const auto found = stored->find(canonical_uuid(id).value_or(id));
    auto& spellings = all.emplace_back(found == stored->end() ? std::vector{id} : found->second);
    if (const auto exact = std::ranges::find(spellings, id); exact != spellings.end())
      std::iter_swap(spellings.begin(), exact);
  }
  return all;
}

reply<std::vector<std::string>> assign_stored_ids(context& c, const collection_reader& reader,
                                                  std::vector<point*> points) {
  std::erase_if(points, [](const point* p) { return !canonical_uuid(p->id.str()); });
  if (points.empty()) co_return std::vector<std::string>();
  auto work = c.db.read_disk(c.scope, [&]() -> result<std::vector<std::string>> {
    spellings_by_uuid wanted;
    for (const auto* p : points) add_spellings(p->id.str(), wanted);
    auto stored = spellings_of_points(reader, wanted);
    if (!stored) return stored.error();
    std::vector<std::string> uuids;
    for (auto* p : points) {
      const auto& asked = uuids.emplace_back(p->id.str());
      const auto uuid = canonical_uuid(asked).value_or("");
      auto& spellings = (*stored)[uuid];
      if (spellings.empty()) spellings.push_back(has_mixed_case(asked) ? uuid : asked);
      p->id = point_id::trusted(spellings.front(), false);
    }
    return uuids;
  });
  co_return co_await std::move(work);
}

result<std::vector<std::string>> duplicate_ids(const collection_reader& reader, const std::vector<std::string>& uuids) {
  spellings_by_uuid wanted;
  for (const auto& id : uuids) add_spellings(id, wanted);
  const auto stored = spellings_of_points(reader, wanted);
  if (!stored) return stored.error();
  std::vector<std::string> duplicates;
  for (const auto& [uuid, spellings] : *stored)
    duplicates.insert(duplicates.end(), spellings.begin() + 1, spellings.end());
  return duplicates;
}

}  // namespace waggle::ops
