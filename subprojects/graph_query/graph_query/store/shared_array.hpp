#pragma once
// A short copy-on-write array in one allocation: the page of the persistent containers. Copies share it until one of
// them is changed. Any threads may read and copy an array that nobody changes, and change their own copies.
#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <span>
#include <utility>

namespace waggle::graph_query {

inline void prefetch_line(const void* address) {
  __builtin_prefetch(address);
  // Otherwise GCC takes a function that only prefetches for one without effect, and removes it.
  asm volatile("");
}

template <class T>
class shared_array {
 public:
  static constexpr std::size_t header_bytes = 8;

  shared_array() = default;
  shared_array(const shared_array& other) noexcept : block_(other.block_) {
    if (block_) block_->references.fetch_add(1, std::memory_order_relaxed);
  }
  shared_array(shared_array&& other) noexcept : block_(std::exchange(other.block_, nullptr)) {}
  shared_array& operator=(shared_array other) noexcept {
    std::swap(block_, other.block_);
    return *this;
  }
  ~shared_array() {
    if (block_) release();
  }

  static shared_array of_defaults(std::size_t size) {
    auto made = with_capacity(size);
    std::uninitialized_value_construct_n(made.data(), size);
    made.block_->size = made.block_->capacity;
    return made;
  }

  bool empty() const { return block_ == nullptr; }
  std::size_t size() const { return block_ ? block_->size : 0; }
  std::span<const T> items() const { return block_ ? std::span<const T>(data(), block_->size) : std::span<const T>(); }
  const T& operator[](std::size_t i) const { return data()[i]; }
  /// Its beginning, without waiting for its size.
  void prefetch() const {
    if (!block_) return;
    constexpr std::size_t line = 64;
    const auto* bytes = reinterpret_cast<const char*>(block_);
    for (std::size_t i = 0; i < 4; ++i) prefetch_line(bytes + i * line);
  }

  T& edit(std::size_t i) {
    if (is_shared()) reallocate(size());
    return data()[i];
  }

  T& insert(std::size_t i, T item) {
    const auto old_size = size();
    if (!block_ || is_shared()) {
      reallocate(old_size + 1);
    } else if (old_size == block_->capacity) {
      reallocate(old_size + old_size / 4 + 1);
    }
    std::construct_at(data() + old_size);
    ++block_->size;
    std::move_backward(data() + i, data() + old_size, data() + old_size + 1);
    return data()[i] = std::move(item);
  }

  void erase(std::size_t i) {
    auto* gap = &edit(i);
    std::move(gap + 1, data() + size(), gap);
    truncate(size() - 1);
  }

  /// Removes and returns the items from `first` on.
  shared_array cut_tail(std::size_t first) {
    auto tail = with_capacity(size() - first);
    std::uninitialized_move_n(&edit(first), size() - first, tail.data());
    tail.block_->size = tail.block_->capacity;
    truncate(first);
    return tail;
  }

 private:
  struct header {
    std::atomic<std::uint32_t> references;
    std::uint16_t size;
    std::uint16_t capacity;
  };

  static shared_array with_capacity(std::size_t capacity) {
    static_assert(sizeof(header) == header_bytes && alignof(T) <= header_bytes);
    shared_array made;
    made.block_ =
        new (::operator new(header_bytes + capacity * sizeof(T))) header{{1}, 0, static_cast<std::uint16_t>(capacity)};
    return made;
  }

  T* data() const { return reinterpret_cast<T*>(block_ + 1); }
  bool is_shared() const { return block_->references.load(std::memory_order_acquire) != 1; }

  void reallocate(std::size_t capacity) {
    auto made = with_capacity(capacity);
    if (block_ && is_shared()) {
      std::uninitialized_copy_n(data(), size(), made.data());
    } else if (block_) {
      std::uninitialized_move_n(data(), size(), made.data());
    }
    made.block_->size = static_cast<std::uint16_t>(size());
    *this = std::move(made);
  }

  /// Of an array that is not shared.
  void truncate(std::size_t new_size) {
    std::destroy(data() + new_size, data() + size());
    block_->size = static_cast<std::uint16_t>(new_size);
    if (new_size == 0) {
      *this = {};
    } else if (new_size + new_size / 4 + 1 < block_->capacity) {
      reallocate(new_size);
    }
  }

  void release() noexcept {
    if (block_->references.fetch_sub(1, std::memory_order_acq_rel) != 1) return;
    std::destroy_n(data(), block_->size);
    ::operator delete(block_);
  }

  header* block_ = nullptr;
};

}  // namespace waggle::graph_query
