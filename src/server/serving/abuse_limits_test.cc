// Only decisions: nothing here opens a connection or looks a name up.
#include "serving/abuse_limits.h"

#include <gtest/gtest.h>

#include "environments/address.h"

namespace ez::serving {
namespace {

bool may_reach(const std::string& settings, bool shared, const std::string& address) {
  const AbuseLimits limits = *read_abuse_limits(*security::SecurityFile::parse(settings), shared);
  return limits.outbound("Tools.example", *environments::read_address(address).at(0).get()).ok();
}

TEST(AbuseLimits, InternalAddressesAreForALaptopAndForListedHosts) {
  for (const char* address :
       {"127.0.0.1", "0x7f000001", "0.0.0.0", "10.1.2.3", "::1", "fd12::1", "::ffff:192.168.0.1"}) {
    SCOPED_TRACE(address);
    EXPECT_TRUE(may_reach("", false, address));
    EXPECT_FALSE(may_reach("", true, address));
    EXPECT_FALSE(may_reach("outbound: {allow_internal: false, allow: [example]}", false, address));
    EXPECT_TRUE(may_reach("outbound: {allow: [tools.example]}", true, address));
  }
  EXPECT_TRUE(may_reach("", true, "203.0.113.7"));
  EXPECT_FALSE(may_reach("", false, "169.254.1.1"));
}

TEST(AbuseLimits, NoSettingOpensAMetadataService) {
  for (const char* address : {"169.254.169.254", "::ffff:169.254.169.254", "fd00:ec2::254"})
    EXPECT_FALSE(may_reach("outbound: {allow_internal: true, allow: [tools.example]}", false, address));
}

}  // namespace
}  // namespace ez::serving
