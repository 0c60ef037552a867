#pragma once
// Names that clients use for request members, and where ignoring one would give a wrong result. Immutable; any thread.
#include <string>
#include <string_view>
#include <vector>

namespace waggle::rest {

/// Stands for a permission class in the objects nested in a write: its points, texts and updates.
inline constexpr char written_item = 'i';

/// Names with one meaning.
struct member_meaning {
  std::vector<std::string_view> names;
  std::string_view significant_in;  ///< permission classes whose routes must implement the member or refuse it
  std::string_view remedy = "remove it";
  bool default_is_true = false;
};

/// Lower case, without `_` and `-`: `dryRun` and `dry-run` both give `dryrun`.
std::string fold_member_name(std::string_view name);
/// Null for a name that means nothing to us.
const member_meaning* meaning_of(const std::string& folded_name);
/// True when at most one insertion, deletion, substitution or transposition turns `a` into `b`.
bool within_one_edit(std::string_view a, std::string_view b);

}  // namespace waggle::rest
