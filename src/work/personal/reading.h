// What the readers of the three programs share. Internal to this module.
#pragma once

#include <initializer_list>
#include <string_view>

#include "personal/setup.h"

namespace ez::personal {

using Names = std::initializer_list<std::string_view>;

// Each finds `program`, `is_off`, `home` and `folder` filled in.
void read_claude(Setup& setup, const Variables& shell);
void read_codex(Setup& setup, const Variables& shell);
void read_gemini(Setup& setup, const Variables& shell);
void check_gemini_project(Setup& setup, const std::string& repository);
// That file of a repository names a base URL which is not the person's.
void refuse_address(Setup& setup, const std::string& path, const std::string& variable);

// Empty when it is absent, too large or no regular file.
[[nodiscard]] std::string file_text(const std::string& path);
// TOML, or JSON with comments, by its name. Null when there is none; one that cannot be read is reported.
[[nodiscard]] Value read_settings(Setup& setup, const std::string& path);

// Null or empty when it is absent or of another kind.
[[nodiscard]] Value value_at(const Value& document, Names path);
[[nodiscard]] std::string text_at(const Value& document, Names path);
[[nodiscard]] Value::Map members_of(const Value& map);
[[nodiscard]] Value::List items_of(const Value& list);

[[nodiscard]] std::string first_set(std::initializer_list<std::string> texts);
[[nodiscard]] bool is_true(const std::string& text);
// Without slashes at its end; empty when it is `usual`.
[[nodiscard]] std::string other_address(const std::string& url, std::string_view usual);

// The first key that is offered counts. True when it is this one.
bool offer_key(Setup& setup, const std::string& origin, const std::string& secret);
// Settings that are not `brought` are named as left out, unless they are `unnamed`: those that the reader
// handles itself, or that only concern a terminal.
void sort_settings(Setup& setup, const Value& settings, Names brought, Names unnamed);
void bring_variables(Texts& out, const Variables& variables, Names names);
void bring_paths(Setup& setup, Names below_folder);
// Unless the key's base URL is exempt from it.
void bring_proxy(Setup& setup, const std::string& proxy, const Variables& variables);
void bring_authorities(Setup& setup, const Variables& variables, Names names);

}  // namespace ez::personal
