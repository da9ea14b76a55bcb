(function_definition name: (_) @name parameters: (_) @parameters) @function @by_name
(class_definition name: (_) @name) @scope
(function_definition body: (_) @hidden)
((function_definition name: (_) @_name) @hidden (#match? @_name "^_") (#not-any-of? @_name "__init__" "__new__" "__call__"))
((class_definition name: (_) @_name) @hidden (#match? @_name "^_"))
[(default_parameter) (typed_default_parameter)] @optional
[(list_splat_pattern) (typed_parameter (list_splat_pattern))] @rest @last_positional
[(dictionary_splat_pattern) (typed_parameter (dictionary_splat_pattern))] @named_rest
(keyword_separator) @last_positional
(positional_separator) @separator
; A script that builds the package is no part of it.
((module [(import_statement) (import_from_statement)] @_import) @hidden (#match? @_import "^\\w+ (?:setuptools|distutils)\\b"))
