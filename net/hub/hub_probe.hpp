#pragma once
// Finds out which protocol a HiveHub speaks (ADR 0129). It asks about a key and a user that do not exist, which changes
// nothing there. Pure: the node and wagglectl each send the requests with their own client.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "config/hub_protocol.hpp"

namespace waggle {

struct hub_settings;

/// Messages of the node that `wagglectl doctor` recognises.
inline constexpr std::string_view hub_speaks_neither = "HiveHub answers in neither protocol; check hub.api_url";
inline constexpr std::string_view hub_now_speaks_sdk =
    "HiveHub speaks sdk, but this node has learned paths; check hub.api_url, or set hub.protocol: sdk on every node";
inline constexpr std::string_view hub_now_speaks_paths =
    "HiveHub speaks paths, but this node has learned sdk; check hub.api_url, or set hub.protocol: paths on every node";

struct probe_request {
  enum class subject : std::uint8_t { key, collections, user };
  subject about = subject::key;
  hub_protocol protocol = hub_protocol::paths;  ///< whose headers it needs
  std::string_view method;
  std::string target, body;
};

struct probe_verdict {
  enum class kind : std::uint8_t { speaks, unavailable, rejects_key, speaks_neither };
  kind is = kind::speaks_neither;
  hub_protocol protocol = hub_protocol::unknown;  ///< known with `speaks`
  bool lacks_key_validation = false;              ///< it speaks `paths`, but only a gateway can use it
  int status = 0;                                 ///< of the response that shows what is wrong; 0: none came
};

class hub_probe {
 public:
  /// A HiveHub that speaks both is taken to speak `preferred`, or `paths` if that is unknown. VALIDATION_ERROR for an
  /// unusable `hub.paths.*`.
  static result<hub_probe> make(const hub_settings& config, hub_protocol preferred);

  /// The request to send; null once `verdict` is final.
  const probe_request* next() const { return done_ < requests_.size() ? &requests_[done_] : nullptr; }
  /// The response to it. Status 0: none came.
  void take(int status, std::string_view body);
  const probe_verdict& verdict() const { return verdict_; }

 private:
  hub_probe() = default;
  bool is_understood(const probe_request& asked, int status, std::string_view body) const;

  tenant_id nobody_;
  std::vector<probe_request> requests_;
  std::size_t done_ = 0;
  probe_verdict verdict_;
};

}  // namespace waggle
