// The results of tests, which the readers in languages/ collect, under the names of this module.
#pragma once

#include "languages/test_results.h"

namespace ez::agents::checks {

using languages::FailureKind;
using languages::failures_text;
using languages::ids_of;
using languages::kMaxRawMessage;
using languages::kMaxReportBytes;
using languages::lists_test;
using languages::tells_of_build_failure;
using languages::TestCollector;
using languages::TestList;
using languages::TestOutcome;
using languages::TestResult;
using languages::TestResults;

}  // namespace ez::agents::checks
