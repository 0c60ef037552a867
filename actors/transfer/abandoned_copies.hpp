#pragma once
// A change of one collection's owner has no record, so nothing resumes it after a crash or a failover. Its staged copy
// is in no account, but takes disk space until the leader of group 0 removes it here.
#include <string>

#include "actors/client/ledger.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/jobs/job_runner.hpp"
#include "actors/protocol/services.hpp"

namespace waggle {

/// Stands for the plan in the label of a staged copy. It does not tell the new owner whose the collection was.
std::string owner_change_plan(const tenant_id& from);

/// Looks when this node begins to lead, and then every hour. The arguments outlive the supervisor's jobs.
void remove_abandoned_copies(node_services& node, ledger& book, const tenant_grants& grants, job_supervisor& jobs);

}  // namespace waggle
