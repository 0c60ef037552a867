#pragma once
// Authentication under hub.protocol: sdk with auth.enabled. HiveHub validates no keys, so tenants' keys and IP lists
// are local, but HiveHub still decides which tenants exist and are active. It adds nothing once HiveHub is known
// to speak `paths`. Any thread.
#include "net/hub/hub_client.hpp"
#include "net/identity/local_authenticator.hpp"

namespace waggle {

class sdk_authenticator final : public local_beside_hub {
 public:
  sdk_authenticator(std::unique_ptr<local_authenticator> local, std::unique_ptr<authenticator> gateway,
                    hub_client& users)
      : local_beside_hub(std::move(local), std::move(gateway)), users_(users) {}

  boost::asio::awaitable<result<principal_ptr>> identify(http_request& request) override;
  boost::asio::awaitable<result<principal_ptr>> check_key(const http_request& request, const principal& asker,
                                                          std::string_view key) override;
  bool admits_address(const principal& who, const ip_address& client) const override {
    if (users_.protocol() == hub_protocol::paths) return authenticator::admits_address(who, client);
    return local_->admits_address(who, client);
  }

 private:
  boost::asio::awaitable<result<principal_ptr>> with_status(boost::asio::awaitable<result<principal_ptr>> identifying,
                                                            const http_request& request);

  hub_client& users_;
};

}  // namespace waggle
