#include "net/grpc/http2_session.hpp"

#include <nghttp2/nghttp2.h>

#include <array>
#include <exception>
#include <new>
#include <vector>

namespace waggle::grpc {
namespace {

/// Only the streams' windows hold a client back, so that a call that waits never stalls the others.
constexpr std::int32_t connection_window_bytes = 16 << 20;
/// More are queued only for a client that provokes frames and does not read them.
constexpr std::size_t queued_frames_max = 2000;

std::string_view as_text(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// nghttp2 copies both.
nghttp2_nv as_pair(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.begin()));
  };
  // A value that never repeats would only push the others out of HPACK's table.
  const std::uint8_t flags = name == "x-correlation-id" ? NGHTTP2_NV_FLAG_NO_INDEX : NGHTTP2_NV_FLAG_NONE;
  return {bytes(name), bytes(value), name.size(), value.size(), flags};
}

/// No exception may pass through the library.
template <class Notify>
int notify(void* events, Notify to) {
  try {
    to(*static_cast<http2_events*>(events));
    return 0;
  } catch (const std::exception&) {
    return NGHTTP2_ERR_CALLBACK_FAILURE;
  }
}

bool opens_stream(const nghttp2_frame* frame) {
  return frame->hd.type == NGHTTP2_HEADERS && frame->headers.cat == NGHTTP2_HCAT_REQUEST;
}

bool ends_stream(const nghttp2_frame* frame) {
  return (frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA) &&
         (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
}

int on_begin_headers(nghttp2_session*, const nghttp2_frame* frame, void* events) {
  return opens_stream(frame) ? notify(events, [&](http2_events& e) { e.stream_opened(frame->hd.stream_id); }) : 0;
}

int on_header(nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name, std::size_t name_size,
              const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* events) {
  if (!opens_stream(frame)) return 0;
  return notify(events, [&](http2_events& e) {
    e.header_received(frame->hd.stream_id, as_text(name, name_size), as_text(value, value_size));
  });
}

int on_frame_received(nghttp2_session*, const nghttp2_frame* frame, void* events) {
  return notify(events, [&](http2_events& e) {
    if (opens_stream(frame)) e.headers_ended(frame->hd.stream_id);
    if (ends_stream(frame)) e.request_ended(frame->hd.stream_id);
  });
}

int on_data(nghttp2_session* session, std::uint8_t, stream_id id, const std::uint8_t* data, std::size_t size,
            void* events) {
  if (nghttp2_session_consume_connection(session, size) != 0) return NGHTTP2_ERR_CALLBACK_FAILURE;
  return notify(events, [&](http2_events& e) { e.data_received(id, as_text(data, size)); });
}

/// RFC 9113 §8.1: a client that is still sending after a whole response is asked to stop.
int on_frame_sent(nghttp2_session* session, const nghttp2_frame* frame, void*) {
  const auto id = frame->hd.stream_id;
  if (!ends_stream(frame) || nghttp2_session_get_stream_remote_close(session, id) != 0) return 0;
  return nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, id, NGHTTP2_NO_ERROR);
}

int on_stream_closed(nghttp2_session*, stream_id id, std::uint32_t, void* events) {
  return notify(events, [&](http2_events& e) { e.stream_closed(id); });
}

ssize_t on_body_wanted(nghttp2_session* session, stream_id id, std::uint8_t* buffer, std::size_t size,
                       std::uint32_t* flags, nghttp2_data_source*, void* events) {
  bool last = false;
  const auto filled = static_cast<http2_events*>(events)->fill(id, {reinterpret_cast<char*>(buffer), size}, last);
  if (!last) return filled > 0 ? static_cast<ssize_t>(filled) : ssize_t{NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE};
  *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
  const auto succeeded = as_pair("grpc-status", "0");
  if (nghttp2_submit_trailer(session, id, &succeeded, 1) != 0) return NGHTTP2_ERR_CALLBACK_FAILURE;
  return static_cast<ssize_t>(filled);
}

nghttp2_session* new_session(http2_events& events) {
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_option* options = nullptr;
  nghttp2_session* session = nullptr;
  if (nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&options) == 0) {
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, on_begin_headers);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame_received);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, on_frame_sent);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_stream_closed);
    nghttp2_option_set_no_auto_window_update(options, 1);
    nghttp2_option_set_no_closed_streams(options, 1);
    if (nghttp2_session_server_new2(&session, callbacks, &events, options) != 0) session = nullptr;
  }
  nghttp2_option_del(options);
  nghttp2_session_callbacks_del(callbacks);
  if (session == nullptr) throw std::bad_alloc();
  return session;
}

void submit_response(nghttp2_session* session, stream_id id, std::span<const http_header_view> headers,
                     const nghttp2_data_provider* body) {
  std::vector<nghttp2_nv> pairs;
  pairs.reserve(headers.size());
  for (const auto& header : headers) pairs.push_back(as_pair(header.name, header.value));
  if (nghttp2_submit_response(session, id, pairs.data(), pairs.size(), body) != 0)
    nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, id, NGHTTP2_INTERNAL_ERROR);
}

}  // namespace

void http2_session::deleter::operator()(nghttp2_session* session) const { nghttp2_session_del(session); }

http2_session::http2_session(http2_events& events, std::size_t header_bytes_max) : session_(new_session(events)) {
  const std::array<nghttp2_settings_entry, 2> settings{
      {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, streams_max},
       {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, static_cast<std::uint32_t>(header_bytes_max)}}};
  if (nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, settings.data(), settings.size()) != 0)
    throw std::bad_alloc();
  widen_window(0, connection_window_bytes);
}

bool http2_session::receive(std::string_view bytes) {
  const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.begin());
  return nghttp2_session_mem_recv(session_.get(), data, bytes.size()) >= 0 &&
         nghttp2_session_get_outbound_queue_size(session_.get()) <= queued_frames_max;
}

bool http2_session::send(std::string& out, std::size_t bytes_max) {
  while (out.size() < bytes_max) {
    const std::uint8_t* data = nullptr;
    const auto size = nghttp2_session_mem_send(session_.get(), &data);
    if (size <= 0) return size == 0;
    out += as_text(data, static_cast<std::size_t>(size));
  }
  return true;
}

bool http2_session::is_over() const {
  return nghttp2_session_want_read(session_.get()) == 0 && nghttp2_session_want_write(session_.get()) == 0;
}

void http2_session::respond(stream_id id, std::span<const http_header_view> headers) {
  const nghttp2_data_provider body{{}, on_body_wanted};
  submit_response(session_.get(), id, headers, &body);
}

void http2_session::respond_without_body(stream_id id, std::span<const http_header_view> headers) {
  submit_response(session_.get(), id, headers, nullptr);
}

void http2_session::refuse(stream_id id) {
  nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, id, NGHTTP2_REFUSED_STREAM);
}

void http2_session::cancel(stream_id id) {
  nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, id, NGHTTP2_CANCEL);
}

void http2_session::consume(stream_id id, std::size_t bytes) {
  nghttp2_session_consume_stream(session_.get(), id, bytes);
}

void http2_session::widen_window(stream_id id, std::size_t bytes) {
  nghttp2_session_set_local_window_size(session_.get(), NGHTTP2_FLAG_NONE, id, static_cast<std::int32_t>(bytes));
}

void http2_session::go_away() {
  const auto last = nghttp2_session_get_last_proc_stream_id(session_.get());
  nghttp2_submit_goaway(session_.get(), NGHTTP2_FLAG_NONE, last, NGHTTP2_NO_ERROR, nullptr, 0);
}

}  // namespace waggle::grpc
