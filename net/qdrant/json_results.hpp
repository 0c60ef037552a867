#pragma once
// The results of reads on Qdrant's REST routes. Stateless; any thread.
#include "net/qdrant/query.hpp"
#include "net/qdrant/result_encoder.hpp"

namespace waggle::qdrant {

class json_results final : public result_encoder {
 public:
  explicit json_results(query_form form = query_form::query) : form_(form) {}

  result<std::string> hits(const scored_points& points, const point_form& form) override;
  std::string batch(std::span<const std::string> lists_of_hits) override;
  result<std::string> lookup(const row_fields& row, const point_form& form) override;
  result<std::string> groups(const std::vector<point_group>& found, const point_form& form) override;
  result<std::size_t> add_record(std::string& list, const row_fields& row, const point_form& form,
                                 const std::optional<std::string>& order_value) override;
  std::string records(std::string list) override;
  std::string page(std::string list, const row_fields* next) override;
  std::string count(std::size_t points) override;
  result<std::string> facet(const std::vector<facet_count>& values) override;
  http_response respond(const http_request& request, std::string whole) override;

 private:
  query_form form_;
};

}  // namespace waggle::qdrant
