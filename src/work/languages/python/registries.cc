// The indexes of pip, uv and Poetry.
#include <algorithm>
#include "base/as_text.h"
#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "base/value_members.h"
#include "config/network_list.h"
#include "languages/python/packages.h"
#include "languages/python/parts.h"
#include "languages/settings_source.h"
#include "languages/text.h"

namespace ez::languages::python {
namespace {

namespace fs = std::filesystem;

struct IndexSetting {
  std::string url, origin;
};

struct IndexSettings {
  IndexSetting main;
  std::vector<IndexSetting> extra;

  void add_extra(std::string_view urls, const std::string& origin) {
    for (const std::string_view url : words_of(urls, " \t\r\n")) extra.push_back({std::string(url), origin});
  }
  void read_variables(const char* of_main, const char* of_extra) {
    if (const std::string url = own_variable(of_main); !url.empty()) main = {url, std::string("$") + of_main};
    add_extra(own_variable(of_extra), std::string("$") + of_extra);
  }
};

bool is_public_index(const std::string& url) {
  const auto list = config::NetworkList::parse({"pypi"});
  return list.ok() && list->allows(authority_of(url), 443);
}

std::string login_of_index(const std::string& prefix, std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return !is_letter_or_digit(c); }, '_');
  const std::string password = own_variable((prefix + upper(name) + "_PASSWORD").c_str());
  return password.empty()
             ? ""
             : basic_header(own_variable((prefix + upper(name) + "_USERNAME").c_str()), password);
}

IndexSettings pip_settings(const Checkout& checkout, OwnRegistries& out) {
  IndexSettings settings;
  const fs::path home = own_variable("HOME");
  for (const fs::path& file : {fs::path("/etc/pip.conf"), home / ".pip/pip.conf",
                               folder_named_by("XDG_CONFIG_HOME", ".config") / "pip/pip.conf",
                               fs::path(own_variable("PIP_CONFIG_FILE"))}) {
    const std::string text = as_text(text_of_file(file));
    for (const char* section : {"global", "install"}) {
      const auto value = [&](const char* key) {
        return std::string(strip(ini_value(text, section, key), "= \t\r\n"));
      };
      if (const std::string url = captured(value("index[-_]url"), R"(\A(\S+))"); !url.empty())
        settings.main = {url, short_path(file)};
      settings.add_extra(join_texts(lines_without_comments(value("extra[-_]index[-_]url")), " "),
                         short_path(file));
      if (!value("cert").empty()) out.authorities.push_back(value("cert"));
    }
  }
  settings.read_variables("PIP_INDEX_URL", "PIP_EXTRA_INDEX_URL");
  static const RE2 kOption(R"((?m)^(?:-i|--(?:extra-)?index-url)[ =]+(\S+))");
  const std::string listed = as_text(checkout.text("requirements.txt"));
  re2::StringPiece rest(listed);
  for (std::string url; RE2::FindAndConsume(&rest, kOption, &url);)
    SettingsSource{checkout.folder + "requirements.txt", true}.add_registry(url, {}, out);
  return settings;
}

// A project's indexes stay in its own file, and only get their logins.
void add_project_indexes(const Value::List& indexes, const std::string& prefix, OwnRegistries& out) {
  for (const Value& index : indexes) {
    const std::string name(index.string_or("name", "")), header = login_of_index(prefix, name);
    out.add(std::string(index.string_or("url", "")),
            header.empty() ? "" : "$" + prefix + upper(name) + "_PASSWORD", header);
  }
}

IndexSettings uv_settings(OwnRegistries& out) {
  IndexSettings settings;
  const fs::path file =
      folder_named_by("UV_CONFIG_FILE", folder_named_by("XDG_CONFIG_HOME", ".config") / "uv/uv.toml");
  const Value document = parse_manifest("uv.toml", text_of_file(file));
  settings.main = {std::string(document.string_or("index-url", "")), short_path(file)};
  settings.add_extra(join_texts(texts_at(document, "extra-index-url"), " "), short_path(file));
  add_project_indexes(list_at(document, "index"), "UV_INDEX_", out);
  for (const Value& index : list_at(document, "index")) {
    IndexSetting one{std::string(index.string_or("url", "")), short_path(file)};
    (index.bool_or("default", false) ? settings.main : settings.extra.emplace_back()) = std::move(one);
  }
  const Value& of_pip = member_at(document, "pip");
  if (settings.main.url.empty()) settings.main.url = of_pip.string_or("index-url", "");
  settings.add_extra(join_texts(texts_at(of_pip, "extra-index-url"), " "), short_path(file));
  out.add(std::string(of_pip.string_or("index-url", "")),
          contains(of_pip.string_or("index-url", ""), "@") ? short_path(file) : "");
  settings.read_variables("UV_INDEX_URL", "UV_EXTRA_INDEX_URL");
  settings.read_variables("UV_DEFAULT_INDEX", "UV_INDEX");
  for (IndexSetting& one : settings.extra) one.url = captured(one.url, R"(\A(?:[\w-]+=)?(.*))");
  return settings;
}

// Gives the settings without their logins.
IndexSettings add_indexes(IndexSettings settings, OwnRegistries& out) {
  const auto add = [&](IndexSetting& one) {
    if (!is_public_index(one.url)) one.url = out.add(one.url, one.origin);
    if (authority_of(one.url).empty()) one.url.clear();
  };
  add(settings.main);
  std::ranges::for_each(settings.extra, add);
  std::erase_if(settings.extra, [](const IndexSetting& one) { return one.url.empty(); });
  return settings;
}

// pip asks all its indexes for every name, so it gets one that asks the private ones first.
void write_pip_settings(const IndexSettings& settings, OwnRegistries& out) {
  std::string main = settings.main.url.empty() ? "https://pypi.org/simple" : settings.main.url, others;
  std::vector<std::string> order, hosts;
  for (const IndexSetting& one : settings.extra) {
    if (!is_public_index(one.url)) order.push_back(one.url);
  }
  order.push_back(main);
  for (const IndexSetting& one : settings.extra) {
    if (!is_public_index(one.url)) continue;
    if (is_public_index(main))
      others += " " + one.url;
    else
      order.push_back(one.url);
  }
  for (const std::string& url : order) {
    if (url.starts_with("http://")) hosts.push_back(authority_of(url));
  }
  if (order.size() > 1) {
    out.indexes = order;
    main = "http://" + hosts.emplace_back(kFirstIndexHost) + "/simple";
  }
  out.files[".config/pip/pip.conf"] =
      "[global]\nindex-url = " + main + "\n" + (others.empty() ? "" : "extra-index-url =" + others + "\n") +
      (hosts.empty() ? "" : "trusted-host = " + join_texts(hosts, " ") + "\n");
}

void read_python_registries(const Checkout& checkout, OwnRegistries& out) {
  const Value project = parse_manifest("pyproject.toml", checkout.text("pyproject.toml"));
  add_project_indexes(list_at(setting_at(project, "tool.uv"), "index"), "UV_INDEX_", out);
  add_project_indexes(list_at(parse_manifest("uv.toml", checkout.text("uv.toml")), "index"), "UV_INDEX_",
                      out);
  add_project_indexes(list_at(setting_at(project, "tool.poetry"), "source"), "POETRY_HTTP_BASIC_", out);
  const IndexSettings uv = add_indexes(uv_settings(out), out),
                      pip = add_indexes(pip_settings(checkout, out), out);
  const auto is_set = [](const IndexSettings& one) { return !one.main.url.empty() || !one.extra.empty(); };
  // A list of requirements is installed by pip, whichever the person uses.
  if (is_set(pip) || is_set(uv)) write_pip_settings(is_set(pip) ? pip : uv, out);
  if (!is_set(uv)) return;
  std::string& text = out.files[".config/uv/uv.toml"] = "";
  for (const IndexSetting& one : uv.extra) text += "[[index]]\nurl = " + to_json(Value(one.url)) + "\n";
  if (!uv.main.url.empty()) text += "[[index]]\nurl = " + to_json(Value(uv.main.url)) + "\ndefault = true\n";
}

}  // namespace

void add_registries(Ecosystem& out) { out.checkout.registries = read_python_registries; }

}  // namespace ez::languages::python
