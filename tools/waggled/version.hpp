#pragma once
// The release and commit of this build. They are defined in a generated file, so a new commit recompiles nothing else.

namespace waggle {

extern const char* const waggle_version;
extern const char* const waggle_commit;

}  // namespace waggle
