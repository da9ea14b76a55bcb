ez_module(git TIER 4 DEPS base protocol environments http sandbox config LIBS CURL::libcurl)
