#pragma once
// The one place that includes C-raft's header, which is written for C only. Private to this folder.
#include <cstddef>
#include <cstdint>
#include <cstdio>

// Its static assertions define types inside sizeof, which C++ forbids.
#pragma push_macro("static_assert")
#define static_assert(...)  // NOLINT(clang-diagnostic-keyword-macro)
extern "C" {
#include <raft.h>
}
#pragma pop_macro("static_assert")
