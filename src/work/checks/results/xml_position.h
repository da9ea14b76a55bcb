// Where an XML parser stands. Expat 2.9 deprecates the functions that earlier versions have for this.
#pragma once

#include <expat.h>

namespace ez::agents {

#if XML_MAJOR_VERSION > 2 || XML_MINOR_VERSION >= 9
inline XML_Size xml_line(XML_Parser parser) { return XML_GetCurrentLineNumber64(parser); }
inline XML_Index xml_offset(XML_Parser parser) { return XML_GetCurrentByteIndex64(parser); }
#else
inline XML_Size xml_line(XML_Parser parser) { return XML_GetCurrentLineNumber(parser); }
inline XML_Index xml_offset(XML_Parser parser) { return XML_GetCurrentByteIndex(parser); }
#endif

}  // namespace ez::agents
