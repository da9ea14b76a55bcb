// The keys, tokens and settings of a data directory. A file counts as private unless it is known not to be.
#pragma once

#include "backup/repository/writer.h"

namespace ez::backup {

using SmallFiles = std::map<std::string, std::string>;  // contents by name

// `skipped` gets the names that are no part of a data directory. IO_FAILED.
[[nodiscard]] Result<SmallFiles> read_small_files(const std::string& data, std::vector<std::string>& skipped);
[[nodiscard]] Status write_small_files(const std::string& data, const SmallFiles& files);
[[nodiscard]] bool is_private_file(const std::string& name);
// Empty unless ez generated the key: a digest of a password could be searched for.
[[nodiscard]] std::string key_fingerprint(const std::string& name, const std::string& contents);

// Private files go only into an encrypted backup; otherwise the manifest names them.
[[nodiscard]] Status add_small_files(Writer& writer, const SmallFiles& files);
// Names the files outside of the directory that the server was started with.
void note_outside_files(const std::string& data, const Repository& repository,
                        std::vector<std::string>& notes);

}  // namespace ez::backup
