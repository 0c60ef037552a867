#pragma once
// A point in one of the four coordinate systems of Cypher. A pure value; any thread.
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace waggle::graph_query {

struct coordinate_system {
  std::int64_t srid;
  std::string_view name;
  std::size_t dimensions;
  /// Its x is a longitude and its y a latitude, in degrees, and its z a height in metres.
  bool is_geographic;
};

inline constexpr std::array<coordinate_system, 4> coordinate_systems{{
    {4326, "wgs-84", 2, true},
    {4979, "wgs-84-3d", 3, true},
    {7203, "cartesian", 2, false},
    {9157, "cartesian-3d", 3, false},
}};

class spatial_point {
 public:
  /// Fails unless the system exists and has these coordinates. A longitude wraps around.
  spatial_point(std::int64_t srid, std::span<const double> coordinates);

  const coordinate_system& system() const { return *system_; }
  std::span<const double> coordinates() const { return std::span(coordinates_).first(system_->dimensions); }

 private:
  const coordinate_system* system_;
  std::array<double, 3> coordinates_{};
};

inline constexpr std::array<std::string_view, 3> axis_names{"x", "y", "z"};

}  // namespace waggle::graph_query
