// Who calls a bucket: the key in its address, an account at AWS, or one at Google for Cloud Storage.
#pragma once

#include <string>

#include "cluster/store/address.h"
#include "models/cloud/credentials.h"

namespace ez::cluster {

struct S3Account {
  models::CloudSource source;
  std::string region;
  std::string endpoint;  // empty: Amazon's
  bool google = false;   // a bearer token, which goes with Google's own header names
};

// Takes the options profile, google_credentials_file, region and endpoint. INVALID_ARGUMENT, IO_FAILED.
[[nodiscard]] Result<S3Account> take_s3_account(Address& address);

}  // namespace ez::cluster
