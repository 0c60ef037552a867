#include "actors/tenancy/inactive_users.hpp"

#include "base/uuid.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::string_view space = "inactive_users";  ///< by tenant

task_group::task record_status(node_records& records, std::vector<operation> change) {
  static_cast<void>(co_await records.write(std::move(change), false));
}
}  // namespace

void inactive_users::take(const std::vector<record_change>& changes) {
  for (const auto& change : changes) {
    tenant_id user;
    if (change.space != space || !parse_uuid(change.key, user.bytes)) continue;
    const std::lock_guard guard(lock_);
    if (change.value)
      users_.insert(user);
    else
      users_.erase(user);
  }
}

result<void> inactive_users::open(runtime& rt, node_records& records) {
  tasks_.emplace(rt, "user_status");
  records_ = &records;
  const auto list = records.read(space);
  if (!list) return list.error();
  take(*list);
  return {};
}

bool inactive_users::is_inactive(const tenant_id& user) const {
  const std::lock_guard guard(lock_);
  return users_.contains(user);
}

void inactive_users::note(const tenant_id& user, bool active) {
  if (is_inactive(user) != active) return;
  std::vector<operation> change;
  if (active)
    change.emplace_back(erase_record_op{std::string(space), to_string(user)});
  else
    change.emplace_back(put_record_op{std::string(space), to_string(user), "{}", std::nullopt});
  // Posted: whoever says it may be applying the log.
  tasks_->spawn(record_status(*records_, std::move(change)));
}

}  // namespace waggle
