// The accounts of a provider with `cloud:` in models.yaml: where it is and who is calling, from the file,
// from the environment and from the files of the clouds' own tools, as their SDKs read them. Addresses of a
// machine's metadata are never asked. Internal to config/.
#pragma once

#include <string>

#include "models/config/config.h"
#include "models/config/reader.h"

namespace ez::models {

// Fills what the provider's own settings leave open: base_url, models, keys. Mistakes go to `reader`; an
// account that is not there is none: the provider then has no key and does not take part.
void read_cloud_accounts(Reader& reader, Provider& provider, const LoadOptions& options,
                         const Environment& environment);

}  // namespace ez::models
