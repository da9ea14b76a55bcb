// The keys by which agents deal with each other: `assign`, `auction`, `quorum` and `overlap`.
#pragma once

#include "orchestration/file/decoder.h"

namespace ez::orchestration {

// Of a task or of `defaults`.
void read_overlap(const Fields& fields, Task& task);
// Once the rest of a task and its checks are read.
void settle_collaboration(Decoder& decoder, const Fields& fields, Task& task);

}  // namespace ez::orchestration
