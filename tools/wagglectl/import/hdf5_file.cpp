#include "tools/wagglectl/import/hdf5_file.hpp"

#include <hdf5.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>
#include <vector>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

/// Owns any identifier of the library. A file stays open until its last dataset is closed.
class hdf5_handle {
 public:
  explicit hdf5_handle(hid_t id) : id_(id) {}
  ~hdf5_handle() {
    if (id_ >= 0) H5Idec_ref(id_);
  }
  hdf5_handle(const hdf5_handle&) = delete;
  hdf5_handle& operator=(const hdf5_handle&) = delete;
  hid_t operator*() const { return id_; }

 private:
  hid_t id_;
};

/// The innermost message of the library's error stack.
std::string hdf5_error() {
  std::string text = "unknown error";
  const auto keep = [](unsigned depth, const H5E_error2_t* error, void* out) -> herr_t {
    if (depth == 0 && error->desc != nullptr) *static_cast<std::string*>(out) = error->desc;
    return 0;
  };
  H5Ewalk2(H5E_DEFAULT, H5E_WALK_UPWARD, keep, &text);
  return text;
}

/// Reads `count` strings of the stored `type` through `read(memory type, buffer)`, which says whether it worked.
template <class Read>
bool read_strings(hid_t type, std::size_t count, std::vector<std::string>& out, const Read& read) {
  if (H5Tis_variable_str(type) > 0) {
    std::vector<char*> texts(count, nullptr);
    if (!read(type, static_cast<void*>(texts.data()))) return false;
    for (char* text : texts) {
      out.emplace_back(text != nullptr ? text : "");
      H5free_memory(text);
    }
    return true;
  }
  const std::size_t width = H5Tget_size(type);
  if (width == 0 || width > record_bytes_max) return false;
  std::vector<char> bytes(count * width);
  if (!read(type, bytes.data())) return false;
  for (std::size_t at = 0; at < bytes.size(); at += width) out.emplace_back(&bytes[at], ::strnlen(&bytes[at], width));
  return true;
}

class hdf5_dataset final : public stored_array {
 public:
  hdf5_dataset(hid_t dataset, std::string name) : dataset_(dataset), type_(H5Dget_type(dataset)) {
    info_.name = std::move(name);
    const hdf5_handle space(H5Dget_space(dataset));
    std::array<hsize_t, H5S_MAX_RANK> lengths{};
    const int rank = H5Sget_simple_extent_dims(*space, lengths.data(), nullptr);
    info_.shape.assign(lengths.begin(), lengths.begin() + std::max(rank, 0));
    describe_type();
  }

  result<void> read_row(std::uint64_t row, std::vector<float>& out) override {
    const auto columns = static_cast<std::size_t>(info_.shape[1]);
    if (!holds(row)) {
      select(row, array_block_bytes / (columns * sizeof(float)));
      floats_.resize(count_ * columns);
      if (!read_block(H5T_NATIVE_FLOAT, floats_.data())) return unreadable();
    }
    const float* first = &floats_[(row - first_) * columns];
    out.assign(first, first + columns);
    return {};
  }

  result<std::string> read_item(std::uint64_t row) override {
    constexpr std::size_t items_at_once = 256;
    if (!holds(row)) {
      select(row, std::clamp<std::size_t>(array_block_bytes / (H5Tget_size(*type_) + 1), 1, items_at_once));
      items_.clear();
      if (!read_items()) return unreadable();
    }
    return items_[row - first_];
  }

 private:
  void describe_type() {
    using element = array_info::element;
    const hdf5_handle creation(H5Dget_create_plist(*dataset_));
    const std::string bits = std::to_string(8 * H5Tget_size(*type_));
    const H5T_class_t stored = H5Tget_class(*type_);
    const auto set = [this](element kind, std::string type) {
      info_.kind = kind;
      info_.type = std::move(type);
    };
    if (H5Pget_external_count(*creation) != 0 || H5Pget_layout(*creation) == H5D_VIRTUAL)
      set(element::other, "data in other files");
    else if (stored == H5T_FLOAT)
      set(element::number, "float" + bits);
    else if (stored == H5T_INTEGER)
      set(element::integer, (H5Tget_sign(*type_) == H5T_SGN_NONE ? "uint" : "int") + bits);
    else if (stored == H5T_ENUM && H5Tget_nmembers(*type_) == 2)  // So h5py stores NumPy's bool.
      set(element::boolean, "bool");
    else if (stored == H5T_STRING)
      set(element::text, "strings");
    else
      set(element::other, "a type that cannot be imported");
  }

  bool holds(std::uint64_t row) const { return row >= first_ && row - first_ < count_; }
  void select(std::uint64_t row, std::size_t count) {
    first_ = row;
    count_ = static_cast<std::size_t>(std::min<std::uint64_t>(count, info_.shape[0] - row));
  }

  bool read_block(hid_t memory_type, void* into) {
    const std::array<hsize_t, 2> start{first_, 0};
    const std::array<hsize_t, 2> lengths{count_, info_.shape.back()};
    const hdf5_handle stored(H5Dget_space(*dataset_));
    const hdf5_handle memory(H5Screate_simple(static_cast<int>(info_.shape.size()), lengths.data(), nullptr));
    if (H5Sselect_hyperslab(*stored, H5S_SELECT_SET, start.data(), nullptr, lengths.data(), nullptr) >= 0 &&
        H5Dread(*dataset_, memory_type, *memory, *stored, H5P_DEFAULT, into) >= 0)
      return true;
    error_ = hdf5_error();
    return false;
  }

  template <class Number>
  bool read_numbers(hid_t memory_type) {
    std::vector<Number> numbers(count_);
    if (!read_block(memory_type, numbers.data())) return false;
    for (const Number number : numbers) {
      if (info_.kind == array_info::element::boolean)
        items_.emplace_back(number != 0 ? "true" : "false");
      else
        append_number(items_.emplace_back(), number);
    }
    return true;
  }

  bool read_items() {
    if (info_.kind == array_info::element::text)
      return read_strings(*type_, count_, items_, [this](hid_t type, void* into) { return read_block(type, into); });
    if (info_.type == "float64") return read_numbers<double>(H5T_NATIVE_DOUBLE);
    if (info_.kind == array_info::element::number) return read_numbers<float>(H5T_NATIVE_FLOAT);
    if (info_.type == "uint64") return read_numbers<std::uint64_t>(H5T_NATIVE_UINT64);
    return read_numbers<std::int64_t>(H5T_NATIVE_INT64);
  }

  failure unreadable() const { return {ec::parse_error, in_quotes(info_.name) + " cannot be read: " + error_}; }

  hdf5_handle dataset_;
  hdf5_handle type_;
  std::uint64_t first_ = 0;  ///< the rows that floats_ or items_ holds
  std::size_t count_ = 0;
  std::vector<float> floats_;
  std::vector<std::string> items_;
  std::string error_ = "its strings are too long";
};

std::string distance_attribute(hid_t file) {
  if (H5Aexists(file, "distance") <= 0) return {};
  const hdf5_handle attribute(H5Aopen(file, "distance", H5P_DEFAULT));
  const hdf5_handle type(H5Aget_type(*attribute));
  const hdf5_handle space(H5Aget_space(*attribute));
  if (H5Tget_class(*type) != H5T_STRING || H5Sget_simple_extent_npoints(*space) != 1) return {};
  std::vector<std::string> values;
  const auto read = [&attribute](hid_t memory_type, void* into) { return H5Aread(*attribute, memory_type, into) >= 0; };
  return read_strings(*type, 1, values, read) ? lower_ascii(values.front()) : "";
}

}  // namespace

result<array_set> open_hdf5(const std::string& path) {
  H5Eset_auto2(H5E_DEFAULT, nullptr, nullptr);
  const hdf5_handle file(H5Fopen(path.c_str(), H5F_ACC_RDONLY, H5P_DEFAULT));
  std::vector<std::string> names;
  const auto collect = [](hid_t /*group*/, const char* name, const H5L_info_t* link, void* out) -> herr_t {
    auto& found = *static_cast<std::vector<std::string>*>(out);
    if (link->type == H5L_TYPE_HARD) found.emplace_back(name);
    return found.size() > arrays_max ? 1 : 0;
  };
  if (*file < 0 || H5Lvisit(*file, H5_INDEX_NAME, H5_ITER_INC, collect, &names) < 0)
    return failure(ec::parse_error, "The HDF5 file cannot be read: " + hdf5_error());
  if (names.size() > arrays_max)
    return failure(ec::validation_error,
                   "The file has more than " + std::to_string(arrays_max) +
                       " datasets; save the vectors as one 2-D dataset, and their names as 'ids'");
  array_set set;
  set.distance = distance_attribute(*file);
  for (const auto& name : names)
    if (const hid_t dataset = H5Dopen2(*file, name.c_str(), H5P_DEFAULT); dataset >= 0)
      set.arrays.push_back(std::make_unique<hdf5_dataset>(dataset, name));
  return set;
}

}  // namespace waggle::ctl
