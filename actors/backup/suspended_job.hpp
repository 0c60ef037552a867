#pragma once
// What the next leader needs to run a backup or restore again after a planned handover. It is stored in the record that
// fences the job (docs/internals/formats/backup.md). Pure.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "actors/backup/backup_wishes.hpp"

namespace waggle {

struct suspended_job {
  std::string id;
  std::int64_t begun_ms = 0;
  std::variant<backup_wish, restore_wish> request;
  bool awaited = false;  ///< a client will repeat its request to get the outcome
};

std::string encode_suspended_job(const suspended_job& job);
/// None for the record of a job that was not suspended.
std::optional<suspended_job> decode_suspended_job(std::string_view record);

}  // namespace waggle
