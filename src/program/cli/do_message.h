// What a person hands to `ez do`: sentences, the files that they point to, and standard input.
#pragma once

#include <ostream>

#include "cli/api_port.h"
#include "cli/arguments.h"
#include "jobs/attachment.h"
#include "jobs/job.h"

namespace ez::cli {

struct DoMessage {
  jobs::Changes changes;  // each sentence is followed by what its attachments say
  std::vector<jobs::Attachment> attachments;
};

// `top`: the repository, where a path is also looked for. `notes` is told what arrives and what does not.
// INVALID_ARGUMENT, PAYLOAD_TOO_LARGE, IO_FAILED.
[[nodiscard]] Result<DoMessage> read_do_message(const Arguments& given, const std::string& top,
                                                std::ostream& notes);

// Each under its name. IO_FAILED, DISK_FULL.
[[nodiscard]] Status write_attachments(const DoMessage& message, const std::string& folder);
// Stores them on the server, and returns [{name, sha256}].
[[nodiscard]] Result<Value::List> upload_attachments(Api& api, const DoMessage& message);

}  // namespace ez::cli
