#include "net/rest/ignored_members.hpp"

#include <algorithm>
#include <array>

#include "auth/principal.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "net/rest/member_names.hpp"

namespace waggle::rest {
namespace {

constexpr std::string_view owner_advice =
    "the API key selects the tenant. To keep the users of one tenant apart, use a payload field and filter";

bool names_caller(std::string_view owner, const principal& caller) {
  if (tenant_id named; parse_uuid(owner, named.bytes) && caller.tenant == named) return true;
  return owner == caller.tenant_name || owner == caller.user_id || owner == caller.username;
}

std::string_view shown_path(std::string_view path) {
  constexpr std::size_t bytes_max = 64;
  path = path.substr(0, bytes_max);
  while (!path.empty() && !is_utf8(path)) path.remove_suffix(1);
  return path;
}

}  // namespace

bool is_owner_name(std::string_view name) {
  constexpr auto names = std::to_array<std::string_view>(
      {"user", "userid", "tenant", "tenantid", "tenantname", "owner", "ownerid", "agentid", "runid"});
  return std::ranges::count(names, fold_member_name(name)) > 0;
}

void ignored_members::add(std::string_view path, std::string_view advice) {
  constexpr std::size_t entries_max = 16;
  path = shown_path(path);
  if (std::ranges::any_of(entries_, [path](const entry& one) { return one.path == path; })) return;
  if (entries_.size() < entries_max)
    entries_.push_back({std::string(path), advice});
  else
    has_more_ = true;
}

void ignored_members::add_owner(std::string_view path, std::string_view owner) {
  if (owner.empty() || (caller_ != nullptr && names_caller(owner, *caller_))) return;
  if (owner_path_.empty()) owner_path_ = shown_path(path);
  add(path, owner_advice);
}

result<void> ignored_members::check_delete() const {
  if (owner_path_.empty()) return {};
  return failure::validation(owner_path_,
                             "cannot limit a delete, so nothing was deleted: " + std::string(owner_advice));
}

std::vector<std::string> ignored_members::warnings() const {
  std::vector<std::string> texts;
  texts.reserve(entries_.size() + 1);
  for (const auto& one : entries_) texts.push_back("'" + one.path + "' was ignored: " + std::string(one.advice));
  if (has_more_) texts.emplace_back("More members were ignored");
  return texts;
}

void ignored_members::append_warnings(std::string& object) const {
  if (empty() || !object.starts_with('{') || !object.ends_with('}')) return;
  std::string member;
  json_writer(member).member("warnings", warnings());
  object.insert(object.size() - 1, object == "{}" ? member : "," + member);
}

}  // namespace waggle::rest
