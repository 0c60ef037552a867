#pragma once
// Keeps a collection's parsed schema with its record. Any thread.
#include <atomic>
#include <memory>
#include <string_view>

namespace waggle {

class collection_schema;

/// A copy is empty, because records are copied in order to be changed.
class schema_cell {
 public:
  schema_cell() = default;
  schema_cell(const schema_cell&) noexcept {}
  schema_cell& operator=(const schema_cell& other) noexcept {
    if (this != &other) kept_.store(nullptr);
    return *this;
  }

  /// `notes` are the same in every call. Defined in storage/schema.
  std::shared_ptr<const collection_schema> get(std::string_view notes) const;

 private:
  mutable std::atomic<std::shared_ptr<const collection_schema>> kept_;
};

}  // namespace waggle
