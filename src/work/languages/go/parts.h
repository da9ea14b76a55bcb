// The parts of the ecosystem that have files of their own.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::go {

void add_registries(Ecosystem& out);
void add_runners(Ecosystem& out);

}  // namespace ez::languages::go
