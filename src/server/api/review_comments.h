// Comments on the lines that a run changed.
#pragma once

#include "api/context.h"

namespace ez::api {

void add_review_comment_routes(Router& router, Context& context);

}  // namespace ez::api
