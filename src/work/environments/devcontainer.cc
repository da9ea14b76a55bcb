#include "environments/devcontainer.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>

#include "base/json.h"

namespace ez::environments {
namespace {

struct Word {
  std::string_view member;
  std::string_view why;
  bool in_image = false;  // an image that is given stands in for it
};

constexpr std::array<Word, 6> kRefused{{
    {"build",
     "it builds an image, which needs a container engine; build it once, push it or `docker save` it, and "
     "name it as `image`",
     true},
    {"dockerFile",
     "it builds an image, which needs a container engine; build it once, push it or `docker save` it, "
     "and name it as `image`",
     true},
    {"dockerComposeFile",
     "it starts several containers; name an `image`, and databases as `services` of the environment", true},
    {"initializeCommand",
     "it runs on the machine itself, outside of everything; do by hand what it does, or put it "
     "into the setup"},
    {"features",
     "they are installed by scripts that need root; name an image that has them already as `image` of the "
     "environment",
     true},
    {"privileged", "no attempt has rights over the machine"},
}};

constexpr std::array<Word, 24> kIgnored{{
    {"appPort", "ports are not shown outside of an attempt"},
    {"capAdd", "attempts have no rights of root"},
    {"containerUser", "commands run as the user of the attempt"},
    {"customizations", "they are for editors"},
    {"extensions", "they are for editors"},
    {"forwardPorts", "ports are not shown outside of an attempt"},
    {"gpu", "`sandbox` of a task says what it may use"},
    {"hostRequirements", "`sandbox` of a task says what it may use"},
    {"init", "each attempt has its own first process"},
    {"mounts", "an attempt sees the repository and its environment, nothing else of the machine"},
    {"otherPortsAttributes", "ports are not shown outside of an attempt"},
    {"overrideCommand", "the image's own command is never started"},
    {"overrideFeatureInstallOrder", "there are no features"},
    {"portsAttributes", "ports are not shown outside of an attempt"},
    {"postAttachCommand", "nobody attaches an editor"},
    {"remoteUser", "commands run as the user of the attempt"},
    {"runArgs", "there is no container engine that would read them"},
    {"runServices", "there is no container engine that would start them"},
    {"secrets", "secrets come from the settings of the worker"},
    {"securityOpt", "attempts have no rights of root"},
    {"settings", "they are for editors"},
    {"shutdownAction", "all processes end with the attempt"},
    {"updateRemoteUserUID", "files belong to the user of the attempt"},
    {"workspaceMount", "the repository is put in place by itself"},
}};
constexpr std::array<std::string_view, 12> kKnown = {"$schema",
                                                     "name",
                                                     "image",
                                                     "containerEnv",
                                                     "remoteEnv",
                                                     "workspaceFolder",
                                                     "onCreateCommand",
                                                     "updateContentCommand",
                                                     "postCreateCommand",
                                                     "postStartCommand",
                                                     "waitFor",
                                                     "userEnvProbe"};

Error wrong(std::string why) { return Error(Code::InvalidArgument, "devcontainer.json: " + std::move(why)); }

// Blanks for comments and for commas behind which a list or map ends: lines and columns stay where they are.
std::string plain_json(std::string_view text) {
  std::string out(text);
  std::optional<std::size_t> comma;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const char c = out[i];
    if (c == '"') {
      for (++i; i < out.size() && out[i] != '"'; ++i) i += out[i] == '\\' ? 1 : 0;
      comma.reset();
    } else if (c == '/' && i + 1 < out.size() && (out[i + 1] == '/' || out[i + 1] == '*')) {
      const bool line = out[i + 1] == '/';
      const std::size_t close = out.find(line ? "\n" : "*/", i + 2);
      const std::size_t end = close == std::string::npos ? out.size() : close + (line ? 0 : 2);
      for (; i < end; ++i) out[i] = out[i] == '\n' ? '\n' : ' ';
      --i;
    } else if (c == ',') {
      comma = i;
    } else if ((c == ']' || c == '}') && comma) {
      out[*comma] = ' ';
      comma.reset();
    } else if (c != ' ' && c != '\t' && c != '\n' && c != '\r') {
      comma.reset();
    }
  }
  return out;
}

std::string shell_quoted(std::string_view text) {
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

// `${kind:name:default}` replaced by what `value` gives; what it does not know stays.
std::string substituted(
    std::string_view text,
    const std::function<std::optional<std::string>(std::string_view kind, std::string_view rest)>& value) {
  std::string out;
  while (true) {
    const std::size_t begin = text.find("${");
    const std::size_t end = begin == std::string_view::npos ? begin : text.find('}', begin);
    if (end == std::string_view::npos) return out.append(text);
    const std::string_view inner = text.substr(begin + 2, end - begin - 2);
    const std::size_t colon = std::min(inner.find(':'), inner.size());
    const auto found = value(inner.substr(0, colon), inner.substr(std::min(colon + 1, inner.size())));
    out.append(text.substr(0, begin))
        .append(found ? *found : std::string(text.substr(begin, end + 1 - begin)));
    text.remove_prefix(end + 1);
  }
}

class Reader {
 public:
  Reader(const Value& file, std::string_view repository, bool image_given)
      : file_(file), repository_(repository), image_given_(image_given) {}

  Result<DevContainer> read() {
    for (const Word& one : kRefused) {
      const Value* found = file_.find(one.member);
      const bool empty = found == nullptr || found->is_null() ||
                         (found->is_map() && found->as_map().empty()) ||
                         (found->is_bool() && !found->as_bool());
      if (empty) continue;
      if (!one.in_image || !image_given_)
        return wrong("`" + std::string(one.member) + "` cannot be honoured: " + std::string(one.why));
      note(one.member, "has no effect: the environment's `image` is used in its place");
    }
    EZ_ASSIGN(out_.folder, text("workspaceFolder"));
    out_.folder = local(out_.folder);
    if (!out_.folder.empty() && !out_.folder.starts_with('/'))
      return wrong("`workspaceFolder` has to begin with /");
    EZ_ASSIGN(out_.image, text("image"));
    out_.image = local(out_.image);
    if (out_.image.empty() && !image_given_)
      note("image", "is not there; the machine's own programs are used");
    EZ_TRY(read_variables("containerEnv"));
    EZ_TRY(read_variables("remoteEnv"));
    for (const char* member : {"onCreateCommand", "updateContentCommand", "postCreateCommand"})
      EZ_TRY(read_command(member, out_.setup));
    EZ_TRY(read_command("postStartCommand", out_.start));
    for (const auto& [name, value] : file_.as_map()) {
      const auto ignored =
          std::find_if(kIgnored.begin(), kIgnored.end(), [&](const Word& one) { return one.member == name; });
      const bool refused =
          std::any_of(kRefused.begin(), kRefused.end(), [&](const Word& one) { return one.member == name; });
      if (ignored != kIgnored.end())
        note(name, "has no effect: " + std::string(ignored->why));
      else if (!refused && std::find(kKnown.begin(), kKnown.end(), name) == kKnown.end())
        note(name, "is not known here and has no effect");
    }
    return std::move(out_);
  }

 private:
  void note(std::string_view member, std::string_view what) {
    out_.notes.push_back("devcontainer.json: `" + std::string(member.substr(0, 100)) + "` " +
                         std::string(what));
  }

  Result<std::string> text(std::string_view member) const {
    const Value* found = file_.find(member);
    if (found == nullptr || found->is_null()) return std::string();
    if (!found->is_string() || found->as_string().find('\0') != std::string::npos)
      return wrong("`" + std::string(member) + "` has to be a text");
    return found->as_string();
  }

  // Everything but ${containerEnv:…}, which the image decides.
  std::string local(std::string_view given) {
    return substituted(
        given, [&](std::string_view kind, std::string_view rest) -> std::optional<std::string> {
          const std::string folder = out_.folder.empty() ? "/workspace" : out_.folder;
          if (kind == "localEnv" || kind == "env") {
            const std::size_t colon = rest.find(':');
            note("${localEnv:" + std::string(rest.substr(0, colon)) + "}",
                 "is a variable of a person's machine; what stands there is its default, or nothing");
            return std::string(colon == std::string_view::npos ? "" : rest.substr(colon + 1));
          }
          if (kind == "localWorkspaceFolderBasename") return std::string(repository_);
          if (kind == "containerWorkspaceFolderBasename") return folder.substr(folder.rfind('/') + 1);
          if (kind == "containerWorkspaceFolder" || kind == "localWorkspaceFolder") return folder;
          return std::nullopt;
        });
  }

  Status read_variables(std::string_view member) {
    const Value* found = file_.find(member);
    if (found == nullptr || found->is_null()) return {};
    if (!found->is_map()) return wrong("`" + std::string(member) + "` has to be a map of texts");
    for (const auto& [name, value] : found->as_map()) {
      std::erase_if(out_.variables, [&](const auto& one) { return one.first == name && value.is_null(); });
      if (value.is_null()) continue;  // takes it away
      if (!value.is_string() || name.empty() || (name + value.as_string()).find('\0') != std::string::npos ||
          name.find('=') != std::string::npos)
        return wrong("`" + std::string(member) + "` has to be a map of texts");
      out_.variables.emplace_back(name, local(value.as_string()));
    }
    return {};
  }

  // A text is for the shell, a list is a program with its arguments, a map has several of both.
  Status read_command(std::string_view member, std::string& script) {
    const Value* found = file_.find(member);
    if (found == nullptr || found->is_null()) return {};
    const auto add = [&](const Value& command) -> Status {
      std::string line;
      if (command.is_string()) {
        if (command.as_string().empty()) return {};
        line = "sh -c " + shell_quoted(local(command.as_string()));
      } else if (command.is_list()) {
        for (const Value& word : command.as_list()) {
          if (!word.is_string()) return wrong("`" + std::string(member) + "` has to be a command");
          line += (line.empty() ? "" : " ") + shell_quoted(local(word.as_string()));
        }
      } else {
        return wrong("`" + std::string(member) + "` has to be a command");
      }
      if (line.find('\0') != std::string::npos)
        return wrong("`" + std::string(member) + "` has to be a command");
      if (!line.empty()) script += line + " || exit\n";
      return {};
    };
    if (!found->is_map()) return add(*found);
    for (const auto& [name, command] : found->as_map()) EZ_TRY(add(command));
    return {};
  }

  const Value& file_;
  const std::string_view repository_;
  const bool image_given_;
  DevContainer out_;
};

}  // namespace

Variables DevContainer::environment(const Variables& of_image) const {
  Variables out = of_image;
  for (const auto& [name, text] : variables) {
    std::string value =
        substituted(text, [&](std::string_view kind, std::string_view rest) -> std::optional<std::string> {
          if (kind != "containerEnv") return std::nullopt;
          const std::size_t colon = std::min(rest.find(':'), rest.size());
          for (const auto& [known, its] : out) {
            if (known == rest.substr(0, colon)) return its;
          }
          return std::string(rest.substr(std::min(colon + 1, rest.size())));
        });
    std::erase_if(out, [&](const auto& one) { return one.first == name; });
    out.emplace_back(name, std::move(value));
  }
  return out;
}

Result<DevContainer> read_devcontainer(std::string_view text, std::string_view repository, bool image_given) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  const auto file = parse_json(plain_json(text));
  if (!file.ok()) return file.error().in("devcontainer.json");
  if (!file->is_map()) return wrong("it has to be a map");
  return Reader(*file, repository, image_given).read();
}

}  // namespace ez::environments
