#include "actors/backup/key_rotation.hpp"

#include "actors/backup/encrypted_bucket.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/backup/cluster_encryption.hpp"

namespace waggle {
namespace {
failure unpublished(const std::string& place, const failure& cause) {
  failure error(ec::conflict, "The node uses the new master key, but the backups in " + place +
                                  " still need the old one; keep it, and repeat the rotation once this is fixed: " +
                                  (cause.log_text.empty() ? cause.message : cause.log_text));
  error.log_text = error.message;
  return error;
}
}  // namespace

boost::asio::awaitable<result<void>> publish_key_links(runtime& rt, std::filesystem::path cluster_dir,
                                                       object_store* bucket) {
  const cluster_folder folder(std::move(cluster_dir));
  auto add = [&folder] { return add_key_links_to_all(folder); };
  const auto added = co_await run_in(rt, work_class::maintenance, tenant_id{}, add);
  if (bucket) {
    encrypted_bucket objects(rt, *bucket, folder.root());
    const auto sent = co_await objects.put_key_links();
    if (!sent) co_return unpublished("backup.s3", sent.error());
  }
  if (!added) co_return unpublished("backup.cluster_dir", added.error());
  co_return result<void>();
}

}  // namespace waggle
