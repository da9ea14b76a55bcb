// future_of() under the name by which the endpoints know it.
#pragma once

#include "engine/future.h"

namespace ez {

using engine::future_of;

}  // namespace ez
