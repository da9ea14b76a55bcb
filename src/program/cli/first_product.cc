#include "cli/first_product.h"

#include <filesystem>

#include "base/json.h"
#include "cli/text.h"
#include "orchestration/file/environment.h"
#include "project/product_guess.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxProductSourceBytes = 1 << 20;

bool declares(const std::string& text, const project::ProductGuess& guess) {
  const auto read = orchestration::parse_environment_file(text);
  return read.ok() && read->product && read->product->run == guess.run && read->product->seed == guess.seed;
}

// With quotes only where YAML needs them.
std::string product_lines(const project::ProductGuess& guess) {
  const auto lines = [&](const auto& scalar) {
    return "product:\n  run: " + scalar(guess.run) + "\n" +
           (guess.seed.empty() ? "" : "  seed: " + scalar(guess.seed) + "\n");
  };
  const std::string plain = lines([](const std::string& text) { return text; });
  return declares(plain, guess) ? plain : lines([](const std::string& text) { return to_json(Value(text)); });
}

// False: the file declares a product already.
Result<bool> append_product(const std::string& top, const project::ProductGuess& guess) {
  const std::string file(orchestration::kEnvironmentFile);
  const std::filesystem::path path = top + "/" + file;
  if (agents::passes_link(top, file)) return Error(Code::IoFailed, "a link leads to it");
  std::string text;
  if (std::error_code failed; std::filesystem::exists(path, failed)) {
    EZ_ASSIGN(text, agents::read_file(path, kMaxProductSourceBytes));
    const auto written = orchestration::parse_environment_file(text);
    if (written.ok() && written->product) return false;
    if (!text.empty() && !text.ends_with('\n')) text += '\n';
  }
  text += "# How the product starts, for acceptance, previews and checks that use $EZ_PRODUCT_URL.\n" +
          product_lines(guess);
  if (!declares(text, guess)) return Error(Code::InvalidArgument, "it would not be valid with more lines");
  EZ_TRY(agents::make_folders(path.parent_path()));
  EZ_TRY(agents::write_file(path, text));
  return true;
}

}  // namespace

std::string declare_product(const std::string& top) {
  const auto guess = project::guess_product(project::folder_tree(top, project::kWithProduct));
  if (!guess) return "";
  const auto appended = append_product(top, *guess);
  if (appended.ok() && !*appended) return "";
  const std::string file(orchestration::kEnvironmentFile);
  return "Its product starts with `" + printable(guess->run) + "`" +
         (guess->seed.empty() ? "" : " after `" + printable(guess->seed) + "`") + " (" + guess->by + ").\n" +
         (appended.ok() ? "Wrote that as `product` into " + file + "; correct it there, and commit it.\n"
                        : file + " was not changed: " + printable(appended.error().message()) + ".\n");
}

}  // namespace ez::cli
