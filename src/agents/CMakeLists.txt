ez_module(agents TIER 5 DEPS base config expression protocol orchestration telemetry security http environments
          LIBS CURL::libcurl seccomp re2)
