// The person's lines that an agent's resolution of a conflict has changed or removed (ADR 287).
#pragma once

#include "jobs/work.h"

namespace ez::jobs {

struct DroppedLine {
  std::string path;
  std::size_t number = 0;  // in the person's version; 0: the file is not compared by lines
  std::string text = "";
  std::vector<std::string> instead = {};  // the first lines in its place; given at the last of adjacent ones

  static void fields(auto& io, auto& it) {
    io("path", it.path);
    io("number", it.number);
    io("text", it.text);
    io("instead", it.instead);
  }
};

// Those that `result` lacks of what they have added since the job began, in `present` or on the branch of an
// earlier round. None if the job had no conflict. GIT_FAILED.
[[nodiscard]] Result<std::vector<DroppedLine>> dropped_lines(const agents::Git& git, const Work& work,
                                                             const std::string& present,
                                                             const std::string& result);

// "PATH:NUMBER: TEXT", shortened and safe to print.
[[nodiscard]] std::string shown_line(const DroppedLine& line);

}  // namespace ez::jobs
