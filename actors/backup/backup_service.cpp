#include "actors/backup/backup_service.hpp"

#include "storage/log/operation.hpp"

namespace waggle {

backup_reply<std::vector<record_change>> backup_context::read(std::string space) const {
  return run_blocking(node.rt, [this, space = std::move(space)] { return records.read(space); });
}

backup_reply<void> backup_context::write(operation change) const { return records.write({std::move(change)}, false); }

backup_reply<void> backup_context::drop(std::filesystem::path file) const {
  return run_blocking(node.rt, [file = std::move(file)] { backup_folder::drop(file); });
}

backup_service::backup_service(backup_dependencies given)
    : with_(std::move(given)),
      replicas_(with_.peers
                    ? std::make_unique<backup_replicas>(with_, std::bind_front(&backup_creator::write_for, &creator))
                    : nullptr) {}

void backup_service::start() {
  upkeep.start();
  offsite.start();
  schedules.start();
}

void backup_service::stop() {
  with_.tasks.cancel();
  if (replicas_) replicas_->stop();
}

backup_reply<std::string> backup_service::answer(std::uint64_t from, std::string question) {
  if (backup_replicas::is_asked(question)) co_return co_await replicas_->answer(from, std::move(question));
  if (!with_.others) co_return failure(ec::bad_request);
  co_return co_await with_.others->answer(from, std::move(question));
}

backup_reply<std::shared_ptr<void>> backup_service::end_all(tenant_context who, bool delete_them,
                                                            const backup_upkeep::count_recorder& record) {
  if (const auto gone = co_await schedules.remove(who.tenant()); !gone) co_return gone.error();
  co_return co_await upkeep.end_all(who, delete_them, record);
}

}  // namespace waggle
