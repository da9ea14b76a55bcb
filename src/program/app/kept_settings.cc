#include "app/kept_settings.h"

#include <unistd.h>

#include "base/input_file.h"
#include "base/json.h"
#include "base/output_file.h"
#include "telemetry/log.h"

namespace ez::app {
namespace {

constexpr std::pair<const char*, std::string config::ServeOptions::*> kKeptSettings[] = {
    {"models", &config::ServeOptions::models_file},
    {"security", &config::ServeOptions::security_file},
    {"forges", &config::ServeOptions::forges_file},
    {"notices", &config::ServeOptions::notices_file},
    {"cassette", &config::ServeOptions::cassette_file},
    {"cassette_mode", &config::ServeOptions::cassette_mode}};

// Backups leave out hidden files; these paths mean nothing on another machine.
std::string kept_settings_path(const std::string& data) { return data + "/.started-with.json"; }

}  // namespace

void keep_settings(const config::ServeOptions& options) {
  Value kept;
  for (const auto& [name, member] : kKeptSettings) {
    if (!(options.*member).empty()) kept.set(name, options.*member);
  }
  if (kept.is_null() || !options.cluster_url.empty()) return forget_settings(options.data);
  if (const Status written = write_output_file(kept_settings_path(options.data), to_json(kept));
      !written.ok())
    EZ_LOG(kWarning, "up", "the options are not kept for a restart", {"error", written.error().to_string()});
}

void forget_settings(const std::string& data) { ::unlink(kept_settings_path(data).c_str()); }

config::ServeOptions with_kept_settings(config::ServeOptions options) {
  if (options.report_fd < 0) return options;
  const auto text = read_input_file(kept_settings_path(options.data), kMaxSettingsFileBytes);
  const Value kept = text.ok() ? parsed_or_null(*text) : Value();
  for (const auto& [name, member] : kKeptSettings) {
    if ((options.*member).empty()) options.*member = kept.string_or(name, "");
  }
  return options;
}

}  // namespace ez::app
