// The mirrors, repositories and logins of a person's Maven settings.
#pragma once

#include "languages/checkout.h"

namespace ez::languages::jvm {

void read_maven_registries(const Checkout& checkout, OwnRegistries& out);

}  // namespace ez::languages::jvm
