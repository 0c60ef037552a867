#pragma once
// The results of the point methods, as their response messages. One request's; one thread at a time.
#include "net/grpc/message_writer.hpp"
#include "net/grpc/response_encoder.hpp"
#include "net/qdrant/read_request.hpp"
#include "net/qdrant/result_encoder.hpp"

namespace waggle::grpc {

class protobuf_results final : public qdrant::result_encoder {
 public:
  using point_form = qdrant::point_form;

  protobuf_results(qdrant::read_form form, const http_request& request) : form_(form), request_(request) {}

  result<std::string> hits(const ops::scored_points& points, const point_form& form) override;
  std::string batch(std::span<const std::string> lists_of_hits) override;
  result<std::string> lookup(const row_fields& row, const point_form& form) override;
  result<std::string> groups(const std::vector<ops::point_group>& found, const point_form& form) override;
  result<std::size_t> add_record(std::string& list, const row_fields& row, const point_form& form,
                                 const std::optional<std::string>& order_value) override;
  std::string records(std::string list) override { return list; }
  std::string page(std::string list, const row_fields* next) override;
  std::string count(std::size_t points) override;
  result<std::string> facet(const std::vector<facet_count>& values) override;
  http_response respond(const http_request& request, std::string whole) override;

 private:
  void write_hits(message_writer& to, std::uint32_t number, const ops::scored_points& points, const point_form& form);
  void write_point(message_writer& to, const row_fields& row, const point_form& form,
                   const std::optional<std::string>& order_value, bool scored);
  void write_payload(message_writer& to, std::string_view payload);
  void write_vectors(message_writer& to, const row_fields& row, const point_form& form) const;
  json_value parse(std::string_view json);

  qdrant::read_form form_;
  const http_request& request_;
  json_parser parser_;
  std::size_t point_bytes_ = 0;  ///< of all that it has encoded
  result<void> outcome_;         ///< the first failure of the part in progress
};

/// A PointsOperationResponse, or an UpdateBatchResponse.
http_response written_response(const http_request& request, std::span<const std::uint64_t> operation_ids);

}  // namespace waggle::grpc
