// Tests read without a syntax tree: data, and programs that cannot be parsed. Pure.
#pragma once

#include "checks/reading/test_outline.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {

[[nodiscard]] std::vector<Statement> data_lines(std::string_view text, bool asserted);
// Without their indentation.
[[nodiscard]] std::vector<Statement> unparsed_lines(std::string_view text);
// Likewise, of the indented blocks of a source file that begin like a test.
[[nodiscard]] std::vector<Statement> unparsed_inline_tests(std::string_view text);
// False: the source need not be parsed. `syntax` may be null.
[[nodiscard]] bool may_have_inline_tests(const languages::Syntax* syntax, std::string_view text);

}  // namespace ez::agents::checks
