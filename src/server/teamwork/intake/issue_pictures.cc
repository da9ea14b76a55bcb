#include "teamwork/intake/issue_pictures.h"

#include "base/picture.h"
#include "base/utf8.h"
#include "storage/blob_store.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kQuotedFileBytes = 8 * 1024;

// A few stray bytes, as in a Latin-1 log, do not make it binary.
bool is_text_upload(std::string_view bytes) {
  const std::string_view start = bytes.substr(0, kQuotedFileBytes);
  std::size_t stray = 0;
  for (std::string_view rest = start; !rest.empty();)
    stray += take_code_point(rest) == kReplacementCharacter ? 1 : 0;
  return start.find('\0') == start.npos && !start.starts_with("%PDF") && stray * 10 <= start.size();
}

}  // namespace

std::string without_picture_paths(std::string text) {
  for (auto at = text.find(kPictureFolder); at != text.npos; at = text.find(kPictureFolder, at))
    text.insert(at + kPictureFolder.size() - 1, " ");
  return text;
}

Result<IssuePictures> fetch_issue_pictures(const Ports& ports, forge::IssueSource& project,
                                           const forge::Issue& issue, bool may_wait) {
  IssuePictures out;
  const Result<std::vector<forge::Upload>> uploads = project.issue_uploads(issue);
  if (!uploads.ok() && uploads.error().retry()) return uploads.error();
  if (!uploads.ok() || uploads->empty()) return out;
  out.text = "\n\nFiles uploaded to this issue:\n";
  for (std::size_t i = 0; i < uploads->size() && i < kMaxPictures; ++i) {
    const forge::Upload& upload = (*uploads)[i];
    out.text += "- " + without_picture_paths(single_line(upload.name, 200)) + ": ";
    const Result<std::string> bytes = project.download(upload, kMaxPictureBytes);
    if (!bytes.ok() && bytes.error().retry() && may_wait) return bytes.error();
    if (!bytes.ok()) {
      out.text += "left out, since fetching it failed with " + std::string(bytes.error().name()) + "\n";
    } else if (project.tracker() != nullptr && is_text_upload(*bytes)) {
      out.text += "\n```\n" + without_picture_paths(text_start(*bytes, kQuotedFileBytes)) + "\n```\n";
    } else if (const Result<PictureInfo> info = check_picture(*bytes); !info.ok()) {
      out.text += "left out, since " + info.error().message() + "\n";
    } else {
      EZ_ASSIGN(const storage::BlobInfo blob, ports.blobs.put(*bytes));
      const std::string path = std::string(kPictureFolder) + blob.sha256 + "." + std::string(info->extension);
      out.hashes.push_back(blob.sha256);
      out.paths.emplace_back(path);
      out.text += path + "\n";
    }
  }
  if (uploads->size() > kMaxPictures)
    out.text += "- " + std::to_string(uploads->size() - kMaxPictures) + " more are left out\n";
  return out;
}

}  // namespace ez::teamwork
