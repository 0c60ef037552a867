#pragma once
// Turns stored values into what was written, by reading their vectors from linked files. It keeps a few files open, so
// make one for each scan, before the database is read. Inside of storage/kv only. Blocking; one thread.
#include <map>
#include <memory>
#include <span>
#include <string>

#include "storage/kv/opened_link.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {

class reference_reader {
 public:
  reference_reader(rocks_database& of, kv_family family)
      : base_(of), family_(family), pin_(family == kv_family::points ? of.links.pin() : nullptr) {}

  /// The view lives until the next call. CORRUPT_DATA names the file in its `log_text`.
  result<std::string_view> operator()(std::string_view key, const result<std::string_view>& stored) {
    return stored && is_value_reference(family_, key, *stored) ? resolve(key, *stored) : stored;
  }
  /// Whether the file has all of `to`.
  result<bool> read(const link_id& link, std::uint64_t offset, std::span<char> to);
  /// Null if it is missing. Valid until the next call.
  result<opened_link*> file_of(const link_id& link);

 private:
  result<std::string_view> resolve(std::string_view key, std::string_view stored);
  bool is_current(std::string_view key, std::string_view stored) const;
  bool recover(const link_id& link, std::uint64_t offset, std::span<char> to);

  rocks_database& base_;
  const kv_family family_;
  const std::shared_ptr<const void> pin_;
  std::map<link_id, std::unique_ptr<opened_link>> open_;
  std::string value_;
};

}  // namespace waggle
