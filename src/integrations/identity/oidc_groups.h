// A person's groups, from all that an OpenID provider has said. Pure.
//
// A rule may deny by group, so groups that are not known are an error and never an empty list. No address
// that a token names for them is called (OpenID Connect Core 5.6.2).
#pragma once

#include "identity/settings.h"

namespace ez::identity {

struct GroupEvidence {
  Value id_token;                 // its verified claims; null: none came
  Value user_info;                // null: it was not asked for
  std::string_view access_token;  // not verified, so it can only be a reason to refuse
  bool had_groups = false;        // at a refresh: the person was in groups until now
};

// Errors: SIGN_IN_FAILED, with the way out.
[[nodiscard]] Result<std::vector<std::string>> groups_of(const ProviderSettings& provider,
                                                         const GroupEvidence& evidence);

}  // namespace ez::identity
