# One program per claim; `make bench` runs them, docs/PERFORMANCE.md says how to read them.
ez_suite(http_bench NO_TEST MODULES http security base SOURCES http_bench.cc)
ez_suite(policy_bench NO_TEST MODULES security expression base SOURCES policy_bench.cc)
ez_suite(log_bench NO_TEST MODULES log base SOURCES log_bench.cc)
ez_suite(scale_bench NO_TEST MODULES engine expression orchestration core storage log base SOURCES scale_bench.cc)
ez_suite(history_bench NO_TEST MODULES storage base SOURCES history_bench.cc)
ez_suite(anomaly_bench NO_TEST MODULES observability base SOURCES anomaly_bench.cc)
ez_suite(native_rabbitmq NO_TEST LIBS rabbitmq Threads::Threads SOURCES native_rabbitmq.cc)
ez_suite(native_redis NO_TEST LIBS hiredis Threads::Threads SOURCES native_redis.cc)
