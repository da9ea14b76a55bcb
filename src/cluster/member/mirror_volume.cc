#include "cluster/member/mirror_volume.h"

#include <sys/stat.h>

#include <mutex>

#include "base/sha256.h"
#include "base/thread_name.h"
#include "cluster/member/backing.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"

namespace ez::cluster {
namespace {

constexpr char kKnownVolumeMark[] = "/mirrors.id";
constexpr char kVolumeMark[] = "/mirrors/mirrors.id";
constexpr std::chrono::milliseconds kVolumeLook{500};

bool lacks_marked_volume(const std::string& data) {
  if (security::is_absent(data + kKnownVolumeMark)) return false;
  const auto known = security::read_private_file(data + kKnownVolumeMark);
  const auto found = security::read_private_file(data + kVolumeMark);
  return !known.ok() || !found.ok() || *known != *found;
}

bool mirrors_lie_elsewhere(const std::string& data) {
  struct stat own = {}, mirrors = {};
  return ::stat(data.c_str(), &own) == 0 && ::lstat((data + "/mirrors").c_str(), &mirrors) == 0 &&
         (S_ISLNK(mirrors.st_mode) || mirrors.st_dev != own.st_dev);
}

Status mark_volume_once(const std::string& data) {
  static std::mutex marking;
  const std::lock_guard lock(marking);
  if (!security::is_absent(data + kKnownVolumeMark)) return {};
  if (security::is_absent(data + kVolumeMark))
    EZ_TRY(security::replace_private_file(data + kVolumeMark, sha256_hex(security::random_bytes(32)) + "\n"));
  EZ_ASSIGN(const std::string mark, security::read_private_file(data + kVolumeMark));
  return security::replace_private_file(data + kKnownVolumeMark, mark);
}

}  // namespace

Status claim_mirror_volume(const std::string& data) {
  if (security::is_absent(data + kMemberFile)) return {};
  if (!mirrors_lie_elsewhere(data)) {
    return Error(
        Code::RepositoryInvalid, "in this cluster the commits of a run would be lost with the leader's disk",
        "On every member, make mirrors/ of the data directory a link to, or a mount of, one shared volume.");
  }
  EZ_TRY(mark_volume_once(data));
  if (!lacks_marked_volume(data)) return {};
  return Error(Code::RepositoryInvalid, "the leader's mirrors/ is not the volume with the cluster's commits",
               "Mount that volume. If it is lost, copy mirrors.id of the data directory into the new one.");
}

MirrorVolumeWatch::MirrorVolumeWatch(const std::string& data)
    : thread_([this, data] {
        name_thread("ez-volume");
        do {
          missing_ = lacks_marked_volume(data);
        } while (!stop_.wait_for(kVolumeLook));
      }) {}

}  // namespace ez::cluster
