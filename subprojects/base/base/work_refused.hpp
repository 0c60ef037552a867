#pragma once
// Thrown where a job finds that it must be refused and has no result to say so in. The job answers with `why`.
#include <exception>
#include <utility>

#include "base/error.hpp"

namespace waggle {

struct work_refused : std::exception {
  explicit work_refused(failure reason) : why(std::move(reason)) {}
  const char* what() const noexcept override { return why.message.c_str(); }
  failure why;
};

}  // namespace waggle
