(annotation) @decorator
[(class_definition name: (_) @name) (trait_definition name: (_) @name) (object_definition "object" @signature name: (_) @name)] @group
(function_definition name: (_) @name) @function
(function_definition (parameters) @signature) @function
((call_expression function: (call_expression function: (_) @_call arguments: (arguments . (string) @name))) @function
  (#any-of? @_call "test" "it"))
(package_clause !body) @import @first
(import_declaration) @import
(val_definition pattern: (_) @name) @variable
