// Whether a file's owner and mode are fit for a secret, on a shared machine and in a container.
// Thread-safe: no state.
#pragma once

#include <sys/stat.h>

#include <string>

namespace ez {

// For a file of a Secret or projected volume, the volume's folder: it holds `..data`, which the kubelet
// points at each new version. Empty for any other file.
[[nodiscard]] std::string secret_volume_of(const std::string& path);

// Mounted by Kubernetes or Docker. The mount limits who reads such a file; its default mode lets everybody.
[[nodiscard]] bool is_mounted_secret(const std::string& path);

// `facts` are those of the file at `path`. Besides its owner, these may have access:
// - readers of a mounted Secret;
// - a group of this process, in a set-group-ID folder, as `fsGroup` leaves a volume;
// - a group that root lets read a file of its own.
[[nodiscard]] bool has_private_mode(const std::string& path, const struct stat& facts);

// Mode 0700, keeping the set-group-ID bit. The top folder of a pod's `fsGroup` volume belongs to root and
// stays as it is. False with errno set.
bool make_folder_private(const std::string& path);

}  // namespace ez
