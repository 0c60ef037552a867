#pragma once
// The datasets of an HDF5 file, as ann-benchmarks and h5py write them. The door to libhdf5. One thread at a time.
#include <string>

#include "tools/wagglectl/import/array_set_reader.hpp"

namespace waggle::ctl {

/// Links and data that lead to other files are not followed.
result<array_set> open_hdf5(const std::string& path);

}  // namespace waggle::ctl
