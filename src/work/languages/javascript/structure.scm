[(export_statement) (expression_statement) (lexical_declaration) (variable_declaration)] @wrapper
(decorator) @decorator
(class_declaration name: (_) @name) @group
(function_declaration name: (_) @name body: (_) @body) @function
(generator_function_declaration name: (_) @name body: (_) @body) @function
(method_definition name: (_) @name body: (_) @body) @function
(method_definition ["get" "set" "static"] @signature) @function
(variable_declarator value: [(function_expression body: (_) @body) (arrow_function body: (_) @body)]) @function
(assignment_expression right: [(function_expression body: (_) @body) (arrow_function body: (_) @body)]) @function
(pair value: [(function_expression body: (_) @body) (arrow_function body: (_) @body)]) @function @ordered
((return_statement) @idle (#match? @idle "^return(?: undefined)?;?$"))
((arrow_function body: (_) @idle) (#not-match? @idle "^[{]"))
((call_expression function: (identifier) @_call arguments: (arguments . [(string) (template_string)] @name)) @function
  (#any-of? @_call "it" "test"))
((call_expression function: (identifier) @_call arguments: (arguments . (_) @name)) @group @repeats
  (#any-of? @_call "describe" "context" "suite"))

(import_statement) @import
(import_statement . (string)) @import @ordered
((export_statement) @import (#match? @import "^export (?:type )?[*{]"))
((variable_declarator value: (_) @_value) @import (#match? @_value "^require[(][\"'][^()]*[\"'][)][\\w.]*$"))

(variable_declarator name: (_) @name) @variable
(assignment_expression left: (_) @name) @variable
((variable_declarator name: (_) @name value: [(number) (string)]) @constant (#match? @name "^[A-Z][A-Z0-9_]*$"))
(pair key: (_) @name value: (_) @content) @label
(switch_case value: (_) @name) @label

((expression_statement) @inert (#match? @inert "^.use strict.;?$"))
(arrow_function parameters: (formal_parameters "(" @inert ")" @inert))
