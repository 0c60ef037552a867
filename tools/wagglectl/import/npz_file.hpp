#pragma once
// NumPy's .npz, a ZIP archive of .npy files. The door to libzip. The arrays of one file belong to one thread at a time.
#include <string>

#include "tools/wagglectl/import/array_set_reader.hpp"

namespace waggle::ctl {

result<array_set> open_npz(const std::string& path);

}  // namespace waggle::ctl
