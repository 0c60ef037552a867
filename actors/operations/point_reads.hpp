#pragma once
// Points and chunked texts by their exact ids, and pages of them.
#include "actors/data/collection_reader.hpp"
#include "actors/operations/context.hpp"
#include "storage/apply/point_record.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

struct stored_point {
  point_record record;
  std::vector<std::string> chunk_ids;  ///< of a chunked text
  reader_ptr collection;
};
reply<stored_point> get_point(context& c, const std::string& name, const std::string& id);
/// By id bytes. `after`, an id, wins over `offset`. A filter needs a reader with views. The page ends with the point at
/// which its bytes reach `bytes_max`.
reply<point_page> list_points(context& c, const collection_reader& reader, const std::optional<filter>& accept,
                              std::size_t limit, std::size_t offset, const std::string& after, std::size_t bytes_max,
                              bool with_vectors);

}  // namespace waggle::ops
