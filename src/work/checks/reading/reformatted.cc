#include "checks/reading/reformatted.h"

#include "checks/reading/test_reader.h"
#include "languages/syntax/same_syntax.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {

Result<std::set<std::string>> reformatted_files(const Git& git, const Changes& changes) {
  std::vector<FileVersions> files;
  for (const FileChange& file : changes.files) {
    if (file.status == 'M' && file.patch && file.added + file.removed > 0 &&
        languages::is_program(file.path) && languages::may_have_same_syntax(*file.patch))
      files.push_back({file.path, {file.old_blob, file.blob}});
  }
  std::set<std::string> paths;
  if (files.empty()) return paths;
  EZ_ASSIGN(const auto texts, read_blob_texts(git, files));
  for (const FileVersions& file : files) {
    if (texts && languages::has_same_syntax(file.path, texts->at(file.blobs[0]), texts->at(file.blobs[1])))
      paths.insert(file.path);
  }
  return paths;
}

}  // namespace ez::agents::checks
