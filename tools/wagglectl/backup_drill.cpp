#include "tools/wagglectl/backup_drill.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <ostream>
#include <utility>
#include <vector>

#include "base/text_out.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {
constexpr std::uint64_t samples = 8;
constexpr std::size_t neighbours = 10;
constexpr double rounding = 1e-5;  ///< scores of the same two vectors may differ by that

struct hit {
  std::string id;
  double score = 0;
};
using hits = std::vector<hit>;

bool has(const hits& found, const std::string& id) {
  return std::ranges::any_of(found, [&id](const hit& one) { return one.id == id; });
}

/// Whether all that must be in `other` are. Of those that are as near as the last one, any may be left out.
bool covers(const hits& other, const hits& found) {
  return std::ranges::all_of(found, [&](const hit& one) {
    const auto last = found.back().score;
    const bool sure = found.size() < neighbours || std::abs(one.score - last) > rounding * std::max(1.0, std::abs(last));
    return !sure || has(other, one.id);
  });
}

class reader {
 public:
  explicit reader(const command_context& context) : api_(context.api()) {}

  /// One point by its place among all; none: there are not so many. `total`: how many there are.
  outcome<std::optional<std::pair<std::string, std::string>>> sample(const users_collection& collection, std::uint64_t place, std::uint64_t& total) {
    const auto root = api_.get(target(collection, "/vectors", "limit=1&offset=" + std::to_string(place)));
    if (!root) return root.error();
    total = 0;
    static_cast<void>((*root)["total"].get_uint64(total));
    if ((*root)["vectors"].size() == 0) return std::optional<std::pair<std::string, std::string>>();
    const json_value point(*(*root)["vectors"].as_array().begin());
    return std::optional(std::pair(std::string(text_of(point["id"])), point["vector"].to_text()));
  }

  outcome<hits> search(const users_collection& collection, const std::string& vector) {
    std::string body;
    json_writer w(body);
    w.begin_object().member_raw("vector", vector).member("limit", neighbours).member("exact", true).member("with_payload", false).end_object();
    const auto root = api_.post(target(collection, "/query"), std::move(body));
    if (!root) return root.error();
    hits found;
    if (const auto list = (*root)["results"]; list.is_array())
      for (const auto one : list.as_array()) {
        const json_value h(one);
        found.push_back({std::string(text_of(h["id"])), h["score"].is_number() ? h["score"].as_double() : 0.0});
      }
    return found;
  }

  /// What a point has; "" = it is not there.
  outcome<std::string> content(const users_collection& collection, const std::string& id) {
    const auto root = api_.get(target(collection, "/vectors/" + encode_segment(id)));
    if (!root && root.error().code == exit_code::not_found) return std::string();
    if (!root) return root.error();
    return (*root)["vector"].to_text() + (*root)["payload"].to_text();
  }

 private:
  static std::string target(const users_collection& collection, const std::string& rest, const std::string& query = {}) {
    const auto for_user = collection.user.empty() ? "" : "user_id=" + encode_segment(collection.user);
    const auto both = query.empty() || for_user.empty() ? query + for_user : query + "&" + for_user;
    return "/collections/" + encode_segment(collection.name) + rest + (both.empty() ? "" : "?" + both);
  }

  node_api api_;
};

/// Exact searches can only find others where a point that one of them found is not the same in both.
outcome<bool> was_changed(reader& from, const users_collection& original, const users_collection& copy, const hits& before, const hits& after) {
  for (const auto* found : {&before, &after})
    for (const auto& one : *found) {
      if (has(before, one.id) && has(after, one.id)) continue;
      const auto old = from.content(original, one.id);
      if (!old) return old.error();
      const auto now = from.content(copy, one.id);
      if (!now) return now.error();
      if (*old != *now) return true;
    }
  return false;
}
}  // namespace

outcome<search_comparison> compare_searches(const command_context& context, const users_collection& original, const users_collection& copy) {
  reader from(context);
  search_comparison out;
  const auto is_damaged = [&](const command_failure& why) {
    if (why.node_code != "TENANT_UNAVAILABLE") return false;
    context.io.err << "warning: searches of " << printable(original.name) << " were not compared, because the original is damaged or unavailable\n";
    return true;
  };
  std::uint64_t total = samples;
  for (std::uint64_t i = 0; i < std::min(samples, total); ++i) {
    const auto point = from.sample(copy, total > samples ? i * total / samples : i, total);
    if (!point) return point.error();
    if (!*point) break;
    const auto& [id, vector] = **point;
    if (vector == "[]") continue;  // keyword scores change with any write to the original
    const auto before = from.search(original, vector);
    if (!before && (before.error().code == exit_code::not_found || is_damaged(before.error()))) return out;
    if (!before) return before.error();
    const auto after = from.search(copy, vector);
    if (!after) return after.error();
    if (covers(*before, *after) && covers(*after, *before)) {
      ++out.same;
      continue;
    }
    const auto changed = was_changed(from, original, copy, *before, *after);
    if (!changed && is_damaged(changed.error())) return out;
    if (!changed) return changed.error();
    if (*changed)
      ++out.changed;
    else
      out.differs = id;
  }
  return out;
}

}  // namespace waggle::ctl
