#pragma once
// What the routes of backups have in common. On the handler's executor.
#include "net/admin/services.hpp"
#include "storage/backup/backup_job.hpp"
#include "storage/backup/restore_points.hpp"
#include "storage/json/decoder.hpp"

namespace waggle {
struct restore_wish;
}

namespace waggle::rest::backup_requests {

/// Rule U (rest.md §7): a tenant asks for itself, and whoever acts for a tenant is that tenant here. `text`: the user that the request names.
/// BACKUP_DISABLED, INVALID_USER_ID, or `otherwise` for another's.
result<void> check_user(tenant_backup_context& c, std::optional<std::string_view> text, ec otherwise = ec::backup_not_found);
/// For a key that is limited to some collections what has others is not there.
result<void> may_use(tenant_backup_context& c, const std::vector<std::string>& collections);
/// `collections`: bare names, whichever form they have; none: it is missing.
std::optional<std::vector<std::string>> read_names(tenant_backup_context& c, decoder& d);
/// `Prefer: respond-async` (RFC 7240).
bool wants_job(const http_request& http);
/// 202: the work has begun, and can be asked for.
http_response begun(const backup_job& job);
/// `at` (RFC 3339) or `lsn`; none: the request wants a backup.
std::optional<restore_point> read_restore_point(decoder& d);
/// Says in `wish` what that is. VALIDATION_ERROR when nothing is kept of it.
boost::asio::awaitable<result<void>> find_in_past(tenant_backup_context& c, restore_point to, restore_wish& wish);

}  // namespace waggle::rest::backup_requests
