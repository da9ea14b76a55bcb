ez_module(git DEPS base languages protocol environments http sandbox config LIBS CURL::libcurl)
