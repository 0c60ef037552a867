#pragma once
// A directory as an object store: a key is a path below it, and an object is durable when its call returns. Several
// nodes may share it. Coroutines on the caller's worker; any thread.
#include <filesystem>

#include "actors/protocol/object_store.hpp"

namespace waggle {

class runtime;

class directory_store final : public small_object_store {
 public:
  directory_store(runtime& rt, std::filesystem::path root) : rt_(rt), root_(std::move(root)) {}

  reply<void> put_small(std::string key, std::string content) override;
  reply<bool> create(std::string key, std::string content) override;
  reply<std::optional<std::string>> get_range(std::string key, std::uint64_t offset, std::size_t length) override;
  reply<void> remove_small(std::string key) override;
  reply<void> destroy(std::string key) override;
  reply<listing> list(std::string prefix, std::string after) override;
  std::string prefix() const override { return {}; }

 private:
  template <class Work>
  auto run(Work work);
  /// False if it must be new, and is not.
  result<bool> write(const std::string& key, const std::string& content, bool must_be_new);
  void remove_stale_uploads();

  runtime& rt_;
  const std::filesystem::path root_;
  std::atomic<std::int64_t> next_sweep_us_{0};
};

}  // namespace waggle
