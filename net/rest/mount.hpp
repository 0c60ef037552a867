#pragma once
// A listener of its own for the routes below one folder of the table: there they are at the root. Owned by the node; called on the
// connections' threads.
#include <string>

#include "net/http/types.hpp"

namespace waggle::rest {

class mount final : public http_handler {
 public:
  mount(http_handler& whole, std::string folder) : whole_(whole), folder_(std::move(folder)) {}

  boost::asio::awaitable<http_response> handle(http_request& request) override {
    request.segments.insert(request.segments.begin(), folder_);
    request.target.insert(0, "/" + folder_);  // as another node has to get it
    co_return co_await whole_.handle(request);
  }
  void answered_by_server(const http_request& request, int status, ec why) override {
    whole_.answered_by_server(request, status, why);
  }
  void discard(std::string body) override { whole_.discard(std::move(body)); }

 private:
  http_handler& whole_;
  const std::string folder_;
};

}  // namespace waggle::rest
