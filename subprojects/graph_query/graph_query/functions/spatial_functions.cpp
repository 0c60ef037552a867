#include "graph_query/functions/spatial_functions.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <vector>

#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

constexpr std::array<std::string_view, 3> geographic_axis_names{"longitude", "latitude", "height"};

const value* component_named(const value_map& components, std::string_view name) {
  const auto found =
      std::ranges::find_if(components, [&](const auto& entry) { return equal_ignoring_case(entry.first, name); });
  return found == components.end() ? nullptr : &found->second;
}

std::int64_t chosen_srid(const value_map& components, std::size_t dimensions, bool is_geographic) {
  const auto* srid = component_named(components, "srid");
  const auto* name = component_named(components, "crs");
  const auto* system = std::ranges::find_if(coordinate_systems, [&](const coordinate_system& s) {
    if (!srid && !name) return s.dimensions == dimensions && s.is_geographic == is_geographic;
    return (!srid || (srid->is(value_type::integer) && srid->as_integer() == s.srid)) &&
           (s.is_geographic || !is_geographic) &&
           (!name || (name->is(value_type::string) && equal_ignoring_case(name->as_string(), s.name)));
  });
  if (system == coordinate_systems.end())
    fail(errors::invalid_argument,
         "A point is in cartesian (7203), cartesian-3d (9157), or with a longitude and a latitude in wgs-84 (4326) or "
         "wgs-84-3d (4979)");
  return system->srid;
}

value make_point(const invocation& in) {
  const auto given = properties_of(in.env.data, in[0]);
  const auto& components = given.as_map();
  if (std::ranges::any_of(components, [](const auto& entry) { return entry.second.is_null(); })) return {};
  std::vector<double> coordinates;
  for (std::size_t i = 0; i < axis_names.size(); ++i) {
    const auto* found = component_named(components, axis_names.at(i));
    if (!found) found = component_named(components, geographic_axis_names.at(i));
    if (!found && i == 2) break;
    if (!found || !found->is_in(types::number))
      fail(errors::invalid_argument,
           "A point needs the numbers x and y, or longitude and latitude, and may have z or height");
    coordinates.push_back(found->as_number());
  }
  const bool is_geographic = !component_named(components, "x");
  return value::of(spatial_point(chosen_srid(components, coordinates.size(), is_geographic), coordinates));
}

/// In metres on a sphere, at the mean of the two heights.
double geodesic_distance(std::span<const double> a, std::span<const double> b) {
  constexpr double earth_radius = 6378140;
  const auto radians = [](double degrees) { return degrees * (std::numbers::pi / 180); };
  const auto haversine = [&](double from, double to) {
    return std::pow(std::sin((radians(to) - radians(from)) / 2), 2);
  };
  const auto share = haversine(a[1], b[1]) + std::cos(radians(a[1])) * std::cos(radians(b[1])) * haversine(a[0], b[0]);
  const auto angle = 2 * std::atan2(std::sqrt(share), std::sqrt(std::max(1 - share, 0.0)));
  if (a.size() == 2) return earth_radius * angle;
  const auto along = (earth_radius + (a[2] + b[2]) / 2) * angle;
  return std::sqrt(along * along + (a[2] - b[2]) * (a[2] - b[2]));
}

bool are_in_one_system(const invocation& in) {
  return std::ranges::all_of(in.arguments, [&](const value& v) {
    return v.is(value_type::point) && v.as_point().system().srid == in[0].as_point().system().srid;
  });
}

value distance_between(const invocation& in) {
  if (!are_in_one_system(in)) return {};
  const auto a = in[0].as_point().coordinates();
  const auto b = in[1].as_point().coordinates();
  if (in[0].as_point().system().is_geographic) return value::floating(geodesic_distance(a, b));
  double squares = 0;
  for (std::size_t i = 0; i < a.size(); ++i) squares += (a[i] - b[i]) * (a[i] - b[i]);
  return value::floating(std::sqrt(squares));
}

value is_within_box(const invocation& in) {
  if (!are_in_one_system(in)) return {};
  const auto p = in[0].as_point().coordinates();
  const auto low = in[1].as_point().coordinates();
  const auto high = in[2].as_point().coordinates();
  for (std::size_t i = 0; i < p.size(); ++i) {
    const bool crosses_date_line = i == 0 && in[0].as_point().system().is_geographic && low[0] > high[0];
    if (crosses_date_line ? p[i] < low[i] && p[i] > high[i] : p[i] < low[i] || p[i] > high[i])
      return value::boolean(false);
  }
  return value::boolean(true);
}

}  // namespace

value component_of(const spatial_point& p, std::string_view name) {
  const auto& system = p.system();
  if (equal_ignoring_case(name, "crs")) return value::string(std::string(system.name));
  if (equal_ignoring_case(name, "srid")) return value::integer(system.srid);
  for (std::size_t i = 0; i < system.dimensions; ++i)
    if (equal_ignoring_case(name, axis_names.at(i)) ||
        (system.is_geographic && equal_ignoring_case(name, geographic_axis_names.at(i))))
      return value::floating(p.coordinates()[i]);
  fail(errors::invalid_argument, "A point in {} has no `{}`", system.name, name);
}

std::span<const function> spatial_functions() {
  using namespace types;
  static constexpr auto table = std::to_array<function>({
      {"point", {map | entity}, point, make_point},
      {"point.distance", {any, any}, floating, distance_between},
      {"point.withinBBox", {any, any, any}, boolean, is_within_box},
  });
  return table;
}

}  // namespace waggle::graph_query
