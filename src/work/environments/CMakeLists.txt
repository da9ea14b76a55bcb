# Of libarchive only its reader of tar files is linked: the shared library would load others for formats unused here.
# Many distributions have only that one.
find_library(STATIC_ARCHIVE libarchive.a)
if(STATIC_ARCHIVE)
  set(archive -l:libarchive.a)
else()
  set(archive archive)
endif()
ez_module(environments DEPS base config security http LIBS CURL::libcurl ${archive} z zstd re2)
