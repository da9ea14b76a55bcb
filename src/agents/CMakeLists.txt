ez_module(agents TIER 5 DEPS base expression protocol orchestration http environments LIBS CURL::libcurl seccomp re2)
