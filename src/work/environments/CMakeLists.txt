# Of libarchive only its reader of tar files is linked: the shared library would load others for formats unused here.
ez_module(environments DEPS base config security http LIBS CURL::libcurl -l:libarchive.a z zstd re2)
