// The parts of the ecosystem that have files of their own.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::python {

void add_installer(Ecosystem& out);
void add_products(Ecosystem& out);
void add_toolchain(Ecosystem& out);

}  // namespace ez::languages::python
