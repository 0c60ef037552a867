#include "actors/metering/operation_record.hpp"

#include "base/crypto.hpp"
#include "base/text_out.hpp"

namespace waggle {

std::string service_id_of(std::string_view cluster_id, std::string_view node_id) {
  constexpr std::size_t digits = 16;
  return "vec-" + sha256_hex(std::string(cluster_id) + "/" + std::string(node_id)).substr(0, digits);
}

std::string ship_logs_request(std::string_view service_id, std::span<const operation_record> records) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("service_id", service_id).key("logs").begin_array();
  for (const auto& r : records) {
    w.begin_object().member("operation_id", r.id).member("tenant_id", to_string(r.tenant));
    w.member("operation", r.operation).member("operation_type", r.type);
    if (!r.collection.empty()) w.member("collection", r.collection);
    w.member("timestamp", r.unix_ms).member("duration_ms", r.duration_ms).member("success", r.error.empty());
    if (!r.error.empty()) w.member("error", r.error);
    w.end_object();
  }
  w.end_array().end_object();
  return out;
}

}  // namespace waggle
