#pragma once
// A non-owning reference to a callable, like C++26's std::function_ref: two pointers and no allocation. The callable
// must outlive it, so one that is stored must not be made from a temporary.
#include <memory>
#include <type_traits>
#include <utility>

namespace waggle {

template <class Signature>
class function_ref;

template <class Result, class... Args>
class function_ref<Result(Args...)> {
 public:
  /// Refers to nothing: converts to false and must not be called.
  function_ref() = default;

  template <class F>
    requires(!std::is_same_v<std::remove_cvref_t<F>, function_ref> && std::is_invocable_r_v<Result, F&, Args...>)
  function_ref(F&& callable)  // NOLINT(bugprone-forwarding-reference-overload): the constraint excludes copies.
      : object_(const_cast<void*>(static_cast<const void*>(std::addressof(callable)))),
        call_([](void* object, Args... args) -> Result {
          return (*static_cast<std::remove_reference_t<F>*>(object))(std::forward<Args>(args)...);
        }) {}

  /// An assigned temporary would dangle at once.
  template <class F>
    requires(!std::is_reference_v<F> && !std::is_same_v<F, function_ref>)
  function_ref& operator=(F&&) = delete;

  explicit operator bool() const { return call_ != nullptr; }
  Result operator()(Args... args) const { return call_(object_, std::forward<Args>(args)...); }

 private:
  void* object_ = nullptr;
  Result (*call_)(void*, Args...) = nullptr;
};

}  // namespace waggle
