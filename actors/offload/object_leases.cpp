#include "actors/offload/object_leases.hpp"

#include <algorithm>
#include <charconv>

namespace waggle {
namespace {
std::string lease_name(const offload_context& with, const tenant_id& owner, const object_id& id) {
  return with.object_name(owner, id) + ".lease";
}
}  // namespace

std::int64_t object_leases::left_ms(const bucket_object& object) const {
  const auto known = ends_ms_.find(object.id);
  const auto end_ms = std::max(object.since_ms + retention_ms_, known == ends_ms_.end() ? 0 : known->second);
  return end_ms - with_.node.time.unix_ms();
}

offload_reply<void> object_leases::renew(tenant_id owner, bucket_object object) {
  if (left_ms(object) > retention_ms_ / 4 * 3) co_return result<void>();
  const auto bucket = with_.bucket();
  if (!bucket) co_return bucket.error();
  const auto end_ms = with_.node.time.unix_ms() + retention_ms_;
  const auto written = co_await (*bucket)->put_small(lease_name(with_, owner, object.id), std::to_string(end_ms));
  with_.note("lease", owner, written);
  if (written) ends_ms_[object.id] = end_ms;
  co_return written;
}

offload_reply<bool> object_leases::has_ended(tenant_id owner, bucket_object object) {
  constexpr std::size_t lease_bytes_max = 32;
  if (is_kept(object)) co_return false;
  const auto bucket = with_.bucket();
  if (!bucket) co_return bucket.error();
  const auto lease = co_await (*bucket)->get_range(lease_name(with_, owner, object.id), 0, lease_bytes_max);
  result<void> read = lease ? result<void>() : lease.error();
  if (lease && *lease) {
    const std::string& text = **lease;
    if (std::from_chars(text.data(), text.data() + text.size(), ends_ms_[object.id]).ec != std::errc())
      read = failure(ec::corrupt_data, lease_name(with_, owner, object.id) + " holds no time; delete that file");
  }
  with_.note("lease", owner, read);
  if (!read) co_return read.error();
  co_return !is_kept(object);
}

offload_reply<void> object_leases::remove(tenant_id owner, object_id id) const {
  const auto bucket = with_.bucket();
  if (!bucket) co_return bucket.error();
  co_return co_await (*bucket)->remove(lease_name(with_, owner, id));
}

void object_leases::forget_all_but(const std::set<object_id>& objects) {
  std::erase_if(ends_ms_, [&objects](const auto& one) { return !objects.contains(one.first); });
}

}  // namespace waggle
