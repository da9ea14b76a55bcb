ez_module(git TIER 5 DEPS base protocol orchestration environments http sandbox LIBS CURL::libcurl)
