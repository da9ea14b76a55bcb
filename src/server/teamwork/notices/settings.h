// notices.yaml (docs/forges/setup.md). Without it, only an issue that started a run is told of it.
#pragma once

#include <map>

#include "expression/expression.h"
#include "forge/settings.h"
#include "http/mail.h"

namespace ez::teamwork {

struct ChannelSettings {
  std::string name;
  std::string type;  // slack, webhook, email, issue
  Credential url;
  Credential password;
  http::MailRoute mail;  // without those two
  std::vector<std::string> on{"approval",  "conflict", "failure", "question", "budget",
                              "published", "failed",   "stopped", "outage"};
  std::vector<std::string> namespaces{"*"};  // patterns, as are the next two
  std::vector<std::string> workflows{"*"};
  std::vector<std::string> owners{"*"};
  std::vector<std::string> answer_as;  // the roles of whoever has a link; none: links lead to the console
};

struct NoticeSettings {
  std::string url;
  std::vector<ChannelSettings> channels;
  std::map<std::string, Template> templates;  // by kind of notice
  std::int64_t written_ms = 0;                // runs that ended before the file was written are not told
};

// An empty path gives the defaults. Errors: INVALID_ARGUMENT with file, line and column.
[[nodiscard]] Result<NoticeSettings> load_notices(const std::string& path);

}  // namespace ez::teamwork
