#include "security/token_file.h"

#include <fcntl.h>
#include <openssl/crypto.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>

#include "base/base64.h"
#include "base/file_io.h"
#include "base/file_replica.h"
#include "base/private_mode.h"
#include "base/random.h"
#include "base/shell_word.h"
#include "base/unique_fd.h"

namespace ez::security {
namespace {

constexpr std::size_t kTokenBytes = 32;
constexpr std::size_t kTokenCharacters = 43;
constexpr std::size_t kApiKeyCharacters = 60;
constexpr std::size_t kMaxAround = 16;  // blanks, line ends and a mark around it
constexpr const char* kOtherTokenFile =
    "The file must be your own, with mode 600 and one line: a token (43 characters of A-Z, a-z, 0-9, - and "
    "_) "
    "or an API key (ezk_...).";

// Removes the file aside on every way out: after the link it is only a second name.
class Removal {
 public:
  explicit Removal(std::string path) : path_(std::move(path)) {}
  ~Removal() { ::unlink(path_.c_str()); }
  Removal(const Removal&) = delete;
  Removal& operator=(const Removal&) = delete;

 private:
  std::string path_;
};

Error failed(const std::string& what) { return system_error(Code::IoFailed, Code::DiskFull, what, errno); }

Error unsafe(const std::string& message, std::string hint) {
  return Error(Code::TokenFileUnsafe, message, std::move(hint));
}

// Removing the file would not do: a running server keeps the token that it knows.
std::string new_token_advice(const std::string& name) {
  if (std::error_code failed;
      !std::filesystem::exists(std::filesystem::path(name).replace_filename("log/LOCK"), failed) ||
      !name.ends_with("/token"))
    return "";
  return " To give this server a new token, even while it runs: `openssl rand -base64 32 | tr +/ _- | tr -d "
         "= > " +
         pasteable_word(name) + "`";
}

std::string make_token() {
  std::string bytes;
  for (std::size_t i = 0; i < kTokenBytes / 8; ++i) {
    std::uint64_t word = system_random().next();
    for (int shift = 0; shift < 64; shift += 8) bytes.push_back(static_cast<char>(word >> shift));
  }
  return to_base64url(bytes);
}

// Written aside and linked into place: link(2) refuses an existing name, so the first of several writers
// wins.
Status create(const std::filesystem::path& file) {
  const std::string aside = file.string() + "." + std::to_string(::getpid()) + "-" +
                            std::to_string(system_random().next()) + ".tmp";
  const UniqueFd out(::open(aside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (out.get() < 0) return failed("create " + aside);
  const Removal removal(aside);
  // The mode given to open() is narrowed by the umask, never widened; this makes it exact.
  if (::fchmod(out.get(), 0600) != 0) return failed("chmod " + aside);
  EZ_TRY(write_all(out.get(), make_token() + "\n", aside));
  if (::fsync(out.get()) != 0) return failed("sync " + aside);
  if (::link(aside.c_str(), file.c_str()) != 0 && errno != EEXIST) return failed("link " + file.string());
  return sync_folder_above(file.string());
}

bool is_base64url(std::string_view text) {
  return text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_") ==
         std::string_view::npos;
}

Result<std::string> read_open(int fd, const std::string& name) {
  struct stat facts {};
  if (::fstat(fd, &facts) != 0) return failed("stat " + name);
  if (!S_ISREG(facts.st_mode)) return unsafe(name + " is not a regular file", kOtherTokenFile);
  if (facts.st_uid != ::geteuid() && facts.st_uid != 0) {
    return unsafe(name + " belongs to another user (uid " + std::to_string(facts.st_uid) + ")",
                  kOtherTokenFile);
  }
  if (!has_private_mode(name, facts)) {
    return unsafe(name + " can be read or written by other users",
                  "Run `chmod 600 " + pasteable_word(name) + "`." + new_token_advice(name));
  }
  char buffer[kApiKeyCharacters + kMaxAround + 1];
  std::size_t size = 0;
  while (size < sizeof buffer) {
    const ssize_t n = ::read(fd, buffer + size, sizeof buffer - size);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed("read " + name);
    if (n == 0) break;
    size += static_cast<std::size_t>(n);
  }
  std::string token(buffer, size);
  // Whoever copies the file with an editor may leave a byte order mark, blanks and other line ends.
  if (token.starts_with("\xEF\xBB\xBF")) token.erase(0, 3);
  token.erase(0, token.find_first_not_of(" \t\r\n"));
  token.erase(token.find_last_not_of(" \t\r\n") + 1);
  const bool is_api_key = token.size() == kApiKeyCharacters && token.starts_with("ezk_");
  if ((token.size() != kTokenCharacters && !is_api_key) || !is_base64url(token)) {
    return unsafe(name + " does not hold a token of ez", kOtherTokenFile + new_token_advice(name));
  }
  return token;
}

}  // namespace

Result<std::string> read_token(const std::filesystem::path& file) {
  // A pipe in its place must not block us, nor may a link lead to the token of another server.
  const int links = is_mounted_secret(file) ? 0 : O_NOFOLLOW;
  const UniqueFd in(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | links));
  if (in.get() < 0) {
    if (errno == ELOOP)
      return unsafe(file.string() + " is a symbolic link", "Name the file that it points to.");
    return failed("open " + file.string());
  }
  return read_open(in.get(), file.string());
}

Result<std::string> load_or_create_token(const std::filesystem::path& file) {
  struct stat facts {};
  if (::lstat(file.c_str(), &facts) != 0) {
    if (errno != ENOENT) return failed("stat " + file.string());
    EZ_TRY(create(file));
  }
  EZ_ASSIGN(std::string token, read_token(file));
  if (const auto replica = file_replica_of(file)) EZ_TRY(replica->keep(file, token + "\n"));
  return token;
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace ez::security
