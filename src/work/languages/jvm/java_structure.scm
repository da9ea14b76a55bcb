[(expression_statement) (field_declaration) (local_variable_declaration)] @wrapper
[(annotation) (marker_annotation)] @decorator
[(class_declaration name: (_) @name) (interface_declaration name: (_) @name)] @group
[(enum_declaration name: (_) @name) (record_declaration name: (_) @name)] @group
(method_declaration name: (_) @name parameters: (_) @signature) @function
(constructor_declaration name: (_) @name parameters: (_) @signature) @function
(package_declaration) @import @first
(import_declaration) @import
[(variable_declarator name: (_) @name value: (_)) (assignment_expression left: (_) @name "=")] @variable
