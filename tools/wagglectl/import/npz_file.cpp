#include "tools/wagglectl/import/npz_file.hpp"

#include <zip.h>

#include <memory>
#include <string_view>
#include <utility>

#include "tools/wagglectl/import/npy_array.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

class zip_member : public byte_source {
 public:
  zip_member(std::shared_ptr<zip_t> archive, zip_file_t* file)
      : archive_(std::move(archive)), file_(file, zip_fclose) {}
  result<std::size_t> read(char* into, std::size_t capacity) override {
    const zip_int64_t n = zip_fread(file_.get(), into, capacity);
    if (n < 0)
      return failure(ec::parse_error, std::string("the archive is damaged: ") + zip_file_strerror(file_.get()));
    return static_cast<std::size_t>(n);
  }

 private:
  std::shared_ptr<zip_t> archive_;
  std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file_;
};

/// A base of npz_array, so that it is there before the array and outlives it.
struct member_input {
  member_input(std::shared_ptr<zip_t> archive, zip_file_t* file) : member(std::move(archive), file) {}
  zip_member member;
  buffered_input input{member, 16384};
};

class npz_array final : private member_input, public npy_array {
 public:
  npz_array(std::shared_ptr<zip_t> archive, zip_file_t* file, std::string name)
      : member_input(std::move(archive), file), npy_array(input, std::move(name)) {}
};

failure unreadable_archive(int code) {
  zip_error_t error;
  zip_error_init_with_code(&error, code);
  failure out(ec::parse_error, std::string("The ZIP archive cannot be read: ") + zip_error_strerror(&error));
  zip_error_fini(&error);
  return out;
}

}  // namespace

result<array_set> open_npz(const std::string& path) {
  constexpr std::string_view ending = ".npy";
  int code = 0;
  zip_t* opened = zip_open(path.c_str(), ZIP_RDONLY, &code);
  if (opened == nullptr) return unreadable_archive(code);
  const std::shared_ptr<zip_t> archive(opened, zip_discard);
  const auto count = static_cast<zip_uint64_t>(zip_get_num_entries(opened, 0));
  array_set set;
  for (zip_uint64_t i = 0; i < count; ++i) {
    const char* found = zip_get_name(opened, i, 0);
    const std::string name = found != nullptr ? found : "";
    if (!name.ends_with(ending))
      return failure(ec::validation_error, "The source is a ZIP archive with " + in_quotes(name) +
                                               ", not an .npz file; unpack it, or save a spreadsheet as CSV");
    if (i == arrays_max)
      return failure(ec::validation_error, "The file has more than " + std::to_string(arrays_max) +
                                               " arrays; save the vectors as one 2-D array, and their names as 'ids'");
    zip_file_t* file = zip_fopen_index(opened, i, 0);
    if (file == nullptr) return failure(ec::parse_error, in_quotes(name) + " cannot be read: " + zip_strerror(opened));
    auto array = std::make_unique<npz_array>(archive, file, name.substr(0, name.size() - ending.size()));
    if (const auto header = array->open(); !header)
      return failure(ec::parse_error, in_quotes(name) + " cannot be read: " + header.error().message);
    set.arrays.push_back(std::move(array));
  }
  return set;
}

}  // namespace waggle::ctl
