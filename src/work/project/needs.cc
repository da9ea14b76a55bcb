#include "project/needs.h"

namespace ez::project {

void learn_needs(const languages::FileTree&, const std::vector<CiJob>&, orchestration::Environment&) {}

}  // namespace ez::project
