#include "net/rest/write_intent.hpp"

#include "net/rest/audit_trail.hpp"

namespace waggle::rest {

void write_intent::announce(audit_trail& trail, const audited_request& what) {
  const char needed = cluster_class(*what.match.found);
  if (journaled_.page || (needed != 'W' && needed != 'D')) return;
  journaled_ = trail.journal(what);
  collection_ = what.collection;
  permission_class_ = needed;
}

bool write_intent::covers(const audited_request& what) const {
  return journaled_.page && journaled_.page->durable() && what.status < 400 && what.collection == collection_ &&
         cluster_class(*what.match.found) == permission_class_;
}

}  // namespace waggle::rest
