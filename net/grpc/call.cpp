#include "net/grpc/call.hpp"

#include <algorithm>
#include <exception>

#include "net/grpc/method_codec.hpp"
#include "net/grpc/response_encoder.hpp"
#include "net/grpc/status.hpp"
#include "net/http/error_body.hpp"
#include "net/http/protocol_header.hpp"
#include "net/http/target.hpp"

namespace waggle::grpc {
namespace {

/// These describe the call. The route's request has another body, and may be forwarded over HTTP/1.1.
bool is_transport_header(const http_header_view& header) {
  const auto name = header.name;
  return name.starts_with(':') || name.starts_with("grpc-") || name.starts_with("content-") || name.ends_with("-bin") ||
         name == "te" || name == "accept-encoding";
}

bool is_protobuf(std::string_view content_type) {
  const auto type = content_type.substr(0, content_type.find(';'));
  return type == message_content_type || type == "application/grpc+proto";
}

}  // namespace

call::call(std::shared_ptr<shard> home, call_channel& channel, stream_id id, const client_facts& client)
    : exchange(std::move(home), client.tls), channel_(channel), id_(id), message_(channel, id, request_, options_) {
  constexpr std::size_t usual_headers = 16, usual_head_bytes = 512, route_segments_max = 7;
  header_sizes_.reserve(usual_headers);
  request_.headers.reserve(usual_headers);
  request_.head_bytes.reserve(usual_head_bytes);
  request_.segments.reserve(route_segments_max);
  request_.client = request_.peer = client.address;
  request_.client_address = client.address_text;
  begin_request();
  request_.protocol = grpc_protocol;
  request_.certificate = client.certificate;
  request_.arrived_steady_us = steady_now_us();
}

void call::add_header(std::string_view name, std::string_view value) {
  constexpr std::size_t headers_max = 100;
  auto& bytes = request_.head_bytes;
  if (header_sizes_.size() == headers_max || bytes.size() + name.size() + value.size() > options_.header_bytes_max)
    headers_too_large_ = true;
  if (headers_too_large_) return;
  bytes.append(name).append(value);
  header_sizes_.emplace_back(name.size(), value.size());
}

void call::add_data(std::string_view bytes) {
  message_.add(bytes);
  count_unreserved();
  if (!channel_.holds_too_much()) return;
  failure busy(ec::not_ready, "Too many request bytes are held in memory; retry, or send fewer calls at once");
  busy.retry_after_seconds = 1;
  message_.fail(std::move(busy));
}

/// A body or a response beyond `free_bytes` has a reservation.
void call::count_unreserved() {
  const auto small = [](std::size_t bytes) { return std::min(bytes, request_memory::free_bytes); };
  const auto held =
      sizeof(call) + request_.head_bytes.size() + small(message_.received_bytes()) + small(response_.size());
  channel_.count_unreserved(std::exchange(unreserved_, held), held);
}

void call::close() {
  closed_ = true;
  message_.fail(failure(ec::bad_request, "The call was cancelled before its message was read"));
  if (responded_us_ == 0) return;
  home_->handler.discard(std::exchange(response_, {}));
  release_memory();
}

result<const method*> call::check_headers() {
  std::string_view rest = request_.head_bytes;
  for (const auto& [name_bytes, value_bytes] : header_sizes_) {
    const auto name = rest.substr(0, name_bytes);
    request_.headers.push_back({name == ":authority" ? "host" : name, rest.substr(name_bytes, value_bytes)});
    rest.remove_prefix(name_bytes + value_bytes);
  }
  request_.method = request_.header(":method").value_or("");
  request_.target = request_.header(":path").value_or("/");
  if (check_head() != outcome::ready) return refusal_;
  if (headers_too_large_) return failure(ec::headers_too_large);
  if (request_.method != "POST" || !is_protobuf(request_.header("content-type").value_or(""))) {
    http_status_ = request_.method == "POST" ? 415 : 405;
    return failure(ec::unsupported_media_type, "This port serves gRPC: POST with Content-Type application/grpc");
  }
  const auto* called = find_method(request_.target);
  if (called == nullptr) return failure(ec::route_not_found, "There is no gRPC method " + request_.target);
  if (const auto read = read_call_options(); !read) return read.error();
  std::erase_if(request_.headers, is_transport_header);
  request_.method = called->verb;
  request_.segments = called->segments;
  request_.unread = &message_;
  return called;
}

result<void> call::read_call_options() {
  const auto coding = parse_content_encoding(request_.header("grpc-encoding").value_or(""));
  if (!coding) return failure(ec::unsupported_media_type, "grpc-encoding must be gzip, deflate or identity");
  message_.set_coding(*coding);
  const auto timeout = request_.header("grpc-timeout");
  if (!timeout) return {};
  const auto timeout_us = parse_timeout_us(*timeout);
  if (!timeout_us) return failure::validation("grpc-timeout", "must be up to 8 digits and a unit, such as 250m");
  request_.deadline_steady_us = std::min(request_.deadline_steady_us, request_.arrived_steady_us + *timeout_us);
  return {};
}

boost::asio::awaitable<void> call::run(rest::codec_handler& routes, const qdrant::collection_services& services) {
  if (closed_) co_return;
  count_unreserved();
  const auto called = check_headers();
  if (!called) {
    auto refusal = error_response(called.error(), request_.correlation_id);
    home_->handler.answered_by_server(request_, refusal.status, called.error().code);
    co_return respond(std::move(refusal));
  }
  method_codec codec(**called, services);
  http_response response;
  try {
    response = co_await routes.handle_encoded(request_, codec);
  } catch (const std::exception& e) {
    response = fault(e.what());
  }
  respond(std::move(response));
}

void call::respond(http_response response) {
  home_->handler.discard(std::exchange(request_.body, {}));
  if (closed_) return;
  message_.fail(failure(ec::bad_request));  // whatever else the client sends is dropped
  responded_us_ = last_progress_us_ = steady_now_us();
  pace_.start(responded_us_);
  const bool succeeded = response.content_type == message_content_type;
  std::vector<http_header> metadata;
  append_metadata(response, metadata);
  if (!succeeded) append_error_status(response, metadata);
  const auto status = std::to_string(http_status_);
  std::vector<http_header_view> headers{{":status", status},
                                        {"content-type", message_content_type},
                                        {"grpc-accept-encoding", "gzip,deflate"},
                                        {"x-correlation-id", request_.correlation_id}};
  for (const auto& one : metadata) headers.push_back({one.name, one.value});
  if (succeeded) {
    response_ = std::move(response.body);
    prefix_ += '\0';
    for (const int shift : {24, 16, 8, 0}) prefix_ += static_cast<char>(response_.size() >> shift);
    count_unreserved();
    channel_.http2().respond(id_, headers);
  } else {
    channel_.http2().respond_without_body(id_, headers);
  }
  channel_.flush();
}

std::size_t call::fill(std::span<char> buffer, bool& last) {
  if (closed_) return 0;
  auto filled = sent_ < prefix_.size() ? prefix_.copy(buffer.data(), buffer.size(), sent_) : 0;
  if (sent_ + filled >= prefix_.size())
    filled += response_.copy(buffer.data() + filled, buffer.size() - filled, sent_ + filled - prefix_.size());
  sent_ += filled;
  last = sent_ == prefix_.size() + response_.size();
  last_progress_us_ = steady_now_us();
  pace_.moved(filled, last_progress_us_);
  return filled;
}

void call::check_pace(std::int64_t now_us) {
  if (responded_us_ == 0) return message_.check_pace(now_us);
  const auto due_us =
      std::min(responded_us_ + write_ms(response_.size()) * 1000, last_progress_us_ + write_ms(0) * 1000);
  if (closed_ || (now_us <= due_us && !delays_others(now_us))) return;
  close();
  channel_.http2().cancel(id_);
}

}  // namespace waggle::grpc
