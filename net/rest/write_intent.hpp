#pragma once
// Lets a data write's audit record share the write's own sync (ADR 0088). Lives as long as its request; the handler's
// executor.
#include <string>

#include "actors/audit/audit_log.hpp"

namespace waggle::rest {

class audit_trail;
struct audited_request;

class write_intent {
 public:
  /// Before each log entry of the request. Only the first one of a data write is journaled.
  void announce(audit_trail& trail, const audited_request& what);
  /// Whether the durable intent says all that the record does, except for the request's success and duration.
  bool covers(const audited_request& what) const;
  const journaled_intent& journaled() const { return journaled_; }

 private:
  journaled_intent journaled_;
  std::string collection_;
  char permission_class_ = 0;
};

}  // namespace waggle::rest
