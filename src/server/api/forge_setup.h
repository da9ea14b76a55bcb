// The endpoints behind `ez forge`.
#pragma once

#include "api/context.h"

namespace ez::api {

void add_forge_setup_routes(Router& router, Context& context);

}  // namespace ez::api
