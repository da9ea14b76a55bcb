// The servers that a CI job starts: as service containers, by actions, or by commands. Pure.
#pragma once

#include "project/ci/jobs.h"
#include "project/ci/trace.h"
#include "project/needs/servers.h"

namespace ez::project {

// `lines`: all that it runs. Where it runs commands in a container of Compose, `variables` gets that one's.
void read_job_servers(const languages::FileTree& tree, const CiJob& job, const std::vector<TracedLine>& lines,
                      Value& variables, LearnedServers& servers);

}  // namespace ez::project
