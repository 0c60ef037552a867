#pragma once
// Parquet is read by Apache Arrow, in a child process: `$WAGGLE_PYTHON -m waggle_client.parquet FILE` writes the rows
// as JSON Lines. One thread at a time.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tools/wagglectl/import/byte_source.hpp"

namespace waggle::ctl {

/// The source ends well only if the child does. Destroying it ends the child.
class parquet_rows : public byte_source {
 public:
  /// What the child has said about values that it changed or left out.
  virtual std::vector<std::string> notes() const = 0;
};

/// A failure has the child's message, or the command that installs what it lacks.
result<std::uint64_t> count_parquet_rows(const std::string& path);
result<std::unique_ptr<parquet_rows>> read_parquet_rows(const std::string& path);

}  // namespace waggle::ctl
