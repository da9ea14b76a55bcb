// A person's environments of tox, and the cache of uv.
#include "languages/installed/finished_work.h"
#include "languages/installed/package_contents.h"
#include "languages/python/installed.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

// The records of packages that were copied from the checkout into that environment.
Paths project_copies_in(const std::filesystem::path& venv, const std::filesystem::path& top) {
  Paths records = entries_of_folder(python::site_packages_of(venv));
  std::erase_if(records, [&](const std::filesystem::path& record) {
    const std::string origin = without_escapes(text_of_file(record / "direct_url.json"));
    return !contains(origin, "file://" + top.string()) ||
           has_match(origin, R"("editable": *true|\.editable-)");
  });
  return records;
}

// Without the project's copy, a tox that skips its installation fails, and does not test other code.
FolderContents tox_contents(const std::filesystem::path& top, const std::filesystem::path& folder,
                            const FolderUse&) {
  FolderContents out;
  for (const std::filesystem::path& venv : entries_of_folder(folder)) {
    if (!is_present(venv / "pyvenv.cfg")) {
      out.hidden.insert(venv.filename());
      continue;
    }
    const PackageContents contents = contents_of_packages(venv);
    for (const std::filesystem::path& path : contents.foreign) {
      if (path.filename().string().starts_with(".tox-"))
        out.searched.push_back(path.lexically_relative(folder));
      else
        out.hidden.insert(path.lexically_relative(folder));
    }
    for (const std::filesystem::path& path : contents.loose)
      out.searched.push_back(path.lexically_relative(folder));
    for (const std::filesystem::path& record : project_copies_in(venv, top)) {
      const std::filesystem::path site = record.parent_path().lexically_relative(folder);
      out.hidden.insert(site / record.filename());
      for (const std::string& line : lines_without_comments(text_of_file(record / "RECORD"))) {
        if (!contains(line, "..") && !line.starts_with('/'))
          out.hidden.insert(site / line.substr(0, line.find(',')));
      }
    }
  }
  return out;
}

void add_tox_environments(const WorkSearch& search, FinishedWork& out) {
  if (!search.has_own_folder(".tox") || search.removes(".tox")) return;
  const std::filesystem::path& top = search.checkout.top;
  FinishedFolder folder{FolderKind::kBuild, search.checkout.path(".tox"), search.in_sandbox(".tox"),
                        std::bind_front(tox_contents, top)};
  const std::size_t before = out.interpreters.size();
  for (const std::filesystem::path& venv : entries_of_folder(folder.source)) {
    const std::filesystem::path interpreter = real_path_of(venv / "bin/python");
    if (!has_match(interpreter.filename().string(), R"(\A(python|pypy)[\d.t]*\z)") ||
        lies_within(interpreter, top))
      continue;
    out.interpreters.push_back(interpreter);
    out.stamp += stamp_of_paths({python::site_packages_of(venv)});
    // pip would download a build backend for a source archive. tox builds a wheel with the one that it has.
    for (const std::filesystem::path& record : project_copies_in(venv, top)) {
      if (contains(text_of_file(record / "direct_url.json"), ".tar.gz\""))
        folder.variables = {
            {"TOX_OVERRIDE",
             "testenv.package=wheel;env_run_base.package=wheel;tool.tox.env_run_base.package=wheel"}};
    }
  }
  if (out.interpreters.size() == before || !out.add(std::move(folder))) return;
  out.needs_own_path = true;
  if (!has_match(search.commands, R"((^|[;&(] *) *tox\b)") ||
      has_match(search.commands, R"((^|[;&(] *) *(python|pytest|uv run|poetry|mypy|ruff|flake8|black))"))
    return;
  out.shortcuts.emplace(search.checkout.folder, [](Installer& installer) {
    if (installer.package_folder.ends_with(".venv"))
      installer.setup = "{ command -v tox > /dev/null || { " + installer.setup + "; }; }";
  });
}

FolderContents uv_contents(const std::filesystem::path& cache, const FolderUse&) {
  FolderContents out = only_entries(cache, R"((?:archive|wheels|sdists|simple|flat-index)-v\d+)");
  // Builds of local projects, which uv would take for those of the checked tree.
  for (const std::string& name : names_in_folder(cache)) {
    if (name.starts_with("sdists-")) out.hidden.insert({name + "/path", name + "/editable"});
  }
  return out;
}

}  // namespace

void find_python_work(const WorkSearch& search, FinishedWork& out) {
  add_tox_environments(search, out);
  if (!search.is_closed || !has_match(search.commands, R"(\b(uvx?|tox|nox)\b)") ||
      (!search.has_own_folder(".venv") && !search.has_own_folder(".tox") &&
       !contains(search.commands, "uvx")))
    return;
  const std::filesystem::path cache =
      folder_named_by("UV_CACHE_DIR", folder_named_by("XDG_CACHE_HOME", ".cache") / "uv");
  out.add({FolderKind::kSharedCache,
           cache,
           cache,
           uv_contents,
           {{"UV_CACHE_DIR", cache}, {"UV_OFFLINE", "1"}, {"UV_LINK_MODE", "copy"}}});
}

}  // namespace ez::languages
