#include "net/rest/response_compression.hpp"

#include <string>
#include <utility>

#include "actors/runtime/jobs.hpp"
#include "net/http/response_writer.hpp"
#include "net/http/server.hpp"

namespace waggle::rest {

body_coding large_response_coding(const http_request& request, const http_response& response) {
  constexpr std::size_t on_worker_bytes = std::size_t{16} * 1024;
  const bool streamed = request.answered_steady_us != 0;
  if (response.body.size() <= on_worker_bytes || streamed || request.from_peer) return body_coding::identity;
  static const auto largest_bytes = http_options().compress_bytes_max;
  bool vary = false;
  return choose_answer_coding(request, response, on_worker_bytes, largest_bytes, vary);
}

boost::asio::awaitable<void> compress_response(runtime& rt, tenant_id tenant, body_coding coding,
                                               http_response& response) {
  auto compress = [&response, coding] {
    body_deflater deflater;
    std::string packed;
    if (!deflater.pack(response.body, coding, packed)) return;
    response.headers.push_back({"Vary", "Accept-Encoding"});
    response.headers.push_back({"Content-Encoding", std::string(to_string(coding))});
    response.body.swap(packed);
  };
  auto running = run_in(rt, work_class::bulk, tenant, compress);
  static_cast<void>(co_await std::move(running));
}

}  // namespace waggle::rest
