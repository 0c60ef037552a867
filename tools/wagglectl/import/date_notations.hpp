#pragma once
// Dates as people and spreadsheets write them, converted to ISO 8601, which range filters take. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle::ctl {

/// `25/11/2024`, `25.11.2024 14:30`, `2024/11/25`, `25-Nov-2024` or `Nov 25, 2024 2:30 PM`. A date in ISO 8601 comes
/// back as it is. `order` counts only where the text does not show it. With `short_years`, 69 to 99 are 1969 to 1999,
/// and 00 to 68 are 2000 to 2068, as in POSIX.
std::optional<std::string> to_iso_date(std::string_view text, date_order order, bool short_years);

}  // namespace waggle::ctl
