// The merge rules on one file, for merge_history.py: merge_file PATH BASE OURS THEIRS [MERGED]
// Prints the settled text, or the reason against it with status 1. With MERGED it only judges that text, as
// after a merge without a conflict.
#include <fstream>
#include <iostream>
#include <sstream>
#include <vector>

#include "worker/merge/rules/text_merge.h"
#include "worker/merge/rules/verify_merge.h"

int main(int argc, char** argv) {
  namespace rules = ez::agents::rules;
  if (argc != 5 && argc != 6) return 2;
  std::vector<std::string> texts;
  for (int i = 2; i < argc; ++i) {
    std::ostringstream text;
    text << std::ifstream(argv[i], std::ios::binary).rdbuf();
    texts.push_back(text.str());
  }
  const rules::MergeTexts sides{texts[0], texts[1], texts[2]};
  rules::TextMerge merged;
  if (argc == 5) {
    merged = rules::merge_text(argv[1], sides);
  } else {
    merged.problem = rules::merge_damage(rules::MergedFile(argv[1]), sides, texts[3]);
  }
  std::cout << (merged.problem.empty() ? merged.text : merged.problem);
  return merged.problem.empty() ? 0 : 1;
}
