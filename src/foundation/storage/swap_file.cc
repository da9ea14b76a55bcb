#include "storage/swap_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>

#include "security/crypto/primitives.h"

namespace ez::storage {
namespace {

std::string nonce_of_place(std::uint64_t place) {
  std::string nonce(security::kGcmNonceBytes, '\0');
  std::memcpy(nonce.data(), &place, sizeof place);
  return nonce;
}

UniqueFd open_nameless(const std::string& folder) {
  UniqueFd file(::open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  if (file.valid()) return file;
  std::string path = folder + "/.swap-XXXXXX";  // not every file system has O_TMPFILE
  file = UniqueFd(::mkostemp(path.data(), O_CLOEXEC));
  if (file.valid()) ::unlink(path.c_str());
  return file;
}

}  // namespace

SwapFile::SwapFile(std::string folder)
    : folder_(std::move(folder)), key_(security::random_bytes(security::kAesKeyBytes)) {}

Result<std::uint64_t> SwapFile::append(std::string_view record) {
  const std::lock_guard lock(mutex_);
  if (!file_.valid()) file_ = open_nameless(folder_);
  const std::uint64_t place = end_;
  const std::string sealed = security::aes_gcm_encrypt(key_, nonce_of_place(place), record, "");
  end_ += sealed.size();  // also after a failure: a nonce is used once
  if (::pwrite(file_.get(), sealed.data(), sealed.size(), static_cast<off_t>(place)) != std::ssize(sealed))
    return Error(Code::IoFailed, "cannot write a temporary file in " + folder_);
  return place;
}

Result<std::string> SwapFile::read(std::uint64_t place, std::size_t size) const {
  std::string sealed(size + security::kGcmTagBytes, '\0');
  if (::pread(file_.get(), sealed.data(), sealed.size(), static_cast<off_t>(place)) != std::ssize(sealed))
    return Error(Code::IoFailed, "cannot read a temporary file in " + folder_);
  return security::aes_gcm_decrypt(key_, nonce_of_place(place), sealed, "");
}

}  // namespace ez::storage
