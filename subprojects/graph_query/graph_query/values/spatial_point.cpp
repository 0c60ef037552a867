#include "graph_query/values/spatial_point.hpp"

#include <algorithm>
#include <cmath>

#include "graph_query/error.hpp"

namespace waggle::graph_query {

spatial_point::spatial_point(std::int64_t srid, std::span<const double> coordinates)
    : system_(std::ranges::find(coordinate_systems, srid, &coordinate_system::srid)) {
  if (system_ == coordinate_systems.end())
    fail(errors::invalid_argument, "Unknown SRID {}; a point has 4326, 4979, 7203 or 9157", srid);
  if (coordinates.size() != system_->dimensions)
    fail(errors::invalid_argument, "A point in {} has {} coordinates, but got {}", system_->name, system_->dimensions,
         coordinates.size());
  if (!std::ranges::all_of(coordinates, [](double c) { return std::isfinite(c); }))
    fail(errors::invalid_argument, "The coordinates of a point are finite numbers");
  std::ranges::copy(coordinates, coordinates_.begin());
  if (!system_->is_geographic) return;
  if (std::abs(coordinates[1]) > 90)
    fail(errors::invalid_argument, "A latitude is from -90 to 90, but got {}", coordinates[1]);
  if (std::abs(coordinates[0]) > 180) coordinates_[0] = std::remainder(coordinates[0], 360);
}

}  // namespace waggle::graph_query
