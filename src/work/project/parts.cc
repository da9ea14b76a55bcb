#include "project/parts.h"

namespace ez::project {

void learn_parts(const languages::FileTree&, const std::vector<CiJob>&, orchestration::Environment&) {}

}  // namespace ez::project
