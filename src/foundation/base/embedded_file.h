// A file that the build has put into the program (cmake/embed.py).
#pragma once

#include <span>
#include <string_view>

namespace ez {

struct EmbeddedFile {
  std::string_view path;  // "hello/workflow.yaml"
  bool executable = false;
  std::string_view bytes;
  std::string_view gzip;  // the same, compressed, where that was asked for
};

}  // namespace ez
