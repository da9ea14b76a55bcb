// The OpenAPI document, made from the routes.
//
// A route gives its path and method, summary, permission, the parameters that its path and its permission
// imply, and the refusals that come before its handler. What only the handler knows (further parameters,
// body, answers, error codes) stands under "METHOD path" in the file of its family in openapi/; a file is a
// tag. openapi/_document.json has the head of the document and its components.
#pragma once

#include <span>

#include "base/embedded_file.h"
#include "base/value.h"
#include "http/router.h"

namespace ez::api {

[[nodiscard]] std::span<const EmbeddedFile> openapi_files();  // made by the build

// A route that no file names has no operationId and no answer of its own.
[[nodiscard]] Value openapi_document(std::span<const http::Route* const> routes);

}  // namespace ez::api
