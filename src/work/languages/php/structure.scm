[(expression_statement) (const_declaration) (property_declaration)] @wrapper
(attribute_list) @decorator
(namespace_definition name: (_) @name body: (_)) @group @repeats
[(class_declaration name: (_) @name) (interface_declaration name: (_) @name) (trait_declaration name: (_) @name)] @group
[(function_definition name: (_) @name) (method_declaration name: (_) @name) (enum_declaration name: (_) @name)] @function
((function_call_expression function: (_) @signature arguments: (arguments . (argument [(string) (encapsed_string)] @name) . (argument))) @function
  (#any-of? @signature "it" "test"))
((function_call_expression function: (_) @_call arguments: (arguments . (argument) @name . (argument))) @group @repeats
  (#eq? @_call "describe"))

(php_tag) @inert
(namespace_definition !body) @import @ordered
(namespace_use_declaration) @import

(assignment_expression left: (variable_name) @name) @variable
(const_element . (name) @name) @variable
(const_element [(integer) (float) (string)]) @constant
[(property_element name: (_) @name) (enum_case name: (_) @name) (case_statement value: (_) @name)] @label
(array_element_initializer . (_) @name "=>" (_) @content) @label
