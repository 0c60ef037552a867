#include "tools/wagglectl/import/npy_reader.hpp"

#include "base/limits.hpp"

namespace waggle::ctl {

result<void> npy_reader::open() {
  if (auto opened = array_.open(); !opened) return opened;
  const auto& info = array_.info();
  const auto& shape = info.shape;
  if (info.kind == array_info::element::other || info.kind == array_info::element::text)
    return failure(ec::validation_error, "The array has " + info.type + "; save numpy.stack(a).astype('float32')");
  if (shape.size() != 2)
    return failure(ec::validation_error,
                   "The array has " + std::to_string(shape.size()) + " dimensions; it needs 2 (rows, components)");
  if (shape[1] == 0 || shape[1] > limits::dimension_max)
    return failure(ec::validation_error, "Its rows have " + std::to_string(shape[1]) + " components; 1 to " +
                                             std::to_string(limits::dimension_max) + " are possible");
  layout_.vector = "each row, " + info.type;
  return {};
}

result<void> npy_reader::resume_at(std::uint64_t offset, std::uint64_t consumed) {
  consumed_ = consumed;
  return {};
}

read_event npy_reader::read(import_record& out) {
  if (consumed_ >= array_.info().shape[0]) return read_event::end;
  position_ = ++consumed_;
  if (auto row = array_.read_row(position_ - 1, out.vector); !row) return fail(row.error().message);
  return read_event::record;
}

}  // namespace waggle::ctl
