#include "teamwork/notices/settings.h"

#include <sys/stat.h>

#include <algorithm>

#include "config/text.h"

namespace ez::teamwork {

std::string_view notice_templates_text();  // templates.yaml

namespace {

using security::Section;

constexpr std::size_t kMaxNoticeChannels = 32;
constexpr std::string_view kNoticeVariables[] = {
    "kind", "run", "workflow", "task", "owner", "message", "changes", "diff", "cost", "requests", "link"};

void read_notice_template(Section& section, const std::string& kind, Template& out) {
  const auto text = section.text(kind);
  if (!text) return;
  const auto parsed = Template::parse(*text);
  if (!parsed.ok()) return section.fail(kind, parsed.error().message());
  for (const Expression& expression : parsed->expressions()) {
    for (const std::string& variable : expression.variables()) {
      if (std::ranges::count(kNoticeVariables, variable) == 0)
        section.fail(kind, "a notice has no " + variable);
    }
  }
  out = *parsed;
}

Credential read_channel_secret(Section& section, const std::string& key) {
  const forge::SecretSource source = forge::read_secret_source(section, key);
  if (!source.file.empty()) return source.file;
  const auto value = source.read();
  return value.ok() ? *value : "";
}

void read_mail_route(Section& section, ChannelSettings& channel) {
  http::MailRoute& mail = channel.mail;
  mail.from = section.need_text("from");
  mail.to = section.texts("to");
  mail.user = section.text("user").value_or("");
  channel.password = read_channel_secret(section, "password");
  if (!http::is_mail_address(mail.from)) section.fail("from", "must be an address such as ez@example.org");
  if (mail.to.empty() || !std::ranges::all_of(mail.to, http::is_mail_address))
    section.fail("to", "must be addresses such as team@example.org");
  if (mail.user.empty() != channel.password.empty())
    section.fail("user", "user and password_file go together");
}

void read_channel(Section& section, const NoticeSettings& settings, ChannelSettings& channel) {
  channel.type = section.need_text("type");
  if (section.has("on")) channel.on = section.texts("on");
  for (const std::string& kind : channel.on) {
    if (!settings.templates.contains(kind)) section.fail("on", "there is no notice " + kind.substr(0, 64));
  }
  if (section.has("namespaces")) channel.namespaces = section.texts("namespaces");
  if (section.has("workflows")) channel.workflows = section.texts("workflows");
  if (section.has("owners")) channel.owners = section.texts("owners");
  if (channel.type == "issue") return;
  if (channel.type != "slack" && channel.type != "webhook" && channel.type != "email")
    section.fail("type", "must be slack, webhook, email or issue");
  channel.answer_as = section.texts("answer_as");
  channel.url = read_channel_secret(section, "url");
  if (const auto url = section.text("url")) channel.url = *url;
  const std::string scheme = channel.type == "email" ? "smtp" : "http";
  if (!forge::is_address_of(scheme, channel.url.value()))
    section.fail("url", "must be " + scheme + "://HOST or " + scheme + "s://HOST, without a password");
  if (channel.type == "email") read_mail_route(section, channel);
}

}  // namespace

Result<NoticeSettings> load_notices(const std::string& path) {
  NoticeSettings settings;
  EZ_ASSIGN(Section shipped, Section::of_file(notice_templates_text(), "templates.yaml"));
  EZ_ASSIGN(Section root, forge::open_settings(path));
  Section own = root.map("templates");
  for (const std::string& kind : shipped.keys()) {
    read_notice_template(shipped, kind, settings.templates[kind]);
    read_notice_template(own, kind, settings.templates[kind]);
  }
  EZ_TRY(shipped.done());
  settings.url = forge::read_web_address(root, "url");
  for (auto& [name, section] : root.named("channels")) {
    if (!section.present() || !config::is_name(name))
      root.fail("channels", "each needs a name of small letters, and a type");
    settings.channels.emplace_back().name = name;
    read_channel(section, settings, settings.channels.back());
  }
  if (settings.channels.size() > kMaxNoticeChannels) root.fail("channels", "at most 32 are allowed");
  if (const Status done = root.done(); !done.ok())
    return Error(Code::InvalidArgument, done.error().message(), "docs/forges/setup.md has the settings.");
  if (std::ranges::count(settings.channels, "issue", &ChannelSettings::type) == 0) {
    settings.channels.emplace_back().name = "(issue)";
    settings.channels.back().type = "issue";
  }
  if (struct stat file{}; ::stat(path.c_str(), &file) == 0) settings.written_ms = file.st_mtime * 1000;
  return settings;
}

}  // namespace ez::teamwork
