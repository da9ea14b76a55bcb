// The parts of PHP's ecosystem.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::php {

void add_runners(Ecosystem& out);
void add_toolchain(Ecosystem& out);

}  // namespace ez::languages::php
