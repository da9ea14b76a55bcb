// Files of settings in a repository: .env and its examples, and the database settings of frameworks. Pure.
// Variables are maps of texts.
#pragma once

#include "languages/file_tree.h"

namespace ez::project {

// Adds those of `more` that `variables` lacks.
void add_missing_variables(Value& variables, const Value& more);
// Lines NAME=VALUE, with the variables in them filled in.
[[nodiscard]] Value dotenv_variables(std::string_view text);
// Of a file in that form, or as DB_HOST and the like of database.yml, test.exs or application.properties.
[[nodiscard]] Value settings_in(const languages::FileTree& tree, const std::string& path);
// Of the committed files in that folder which tests read without being told to.
[[nodiscard]] Value committed_settings(const languages::FileTree& folder);
// Each file of settings that the folder lacks, with its example.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> example_settings(
    const languages::FileTree& folder);
// False if it is about the CI's own machine, tools or uploads, or only the CI knows its value.
[[nodiscard]] bool is_project_variable(const std::string& name, const std::string& value);

}  // namespace ez::project
