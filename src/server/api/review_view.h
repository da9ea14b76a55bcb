// What a person needs to decide on the work of a run: findings and files, in reading order. Terminal and
// console only lay it out. Reads the repository.
#pragma once

#include "api/changes.h"

namespace ez::api {

struct ReviewQuery {
  std::string since;  // the commit of an earlier look; empty: the whole change
  std::string path;   // the one file that is wanted; empty: all
  bool with_markdown = false;
  bool with_product = false;
};

// The schema `Review` of the API, without what depends on the caller.
[[nodiscard]] Result<Value> review_view(const Services& services, const agents::Git& git,
                                        const core::Run& run, const ReviewQuery& query);

}  // namespace ez::api
