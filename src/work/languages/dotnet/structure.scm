[(expression_statement) (field_declaration) (local_declaration_statement) (variable_declaration)] @wrapper
(attribute_list) @decorator
(namespace_declaration name: (_) @name) @group @repeats
(file_scoped_namespace_declaration "namespace" @inert name: (_) @inert) @group
[(class_declaration name: (_) @name) (interface_declaration name: (_) @name)] @group
[(struct_declaration name: (_) @name) (record_declaration name: (_) @name)] @group
(enum_declaration name: (_) @name) @function
(method_declaration name: (_) @name parameters: (_) @signature) @function
(constructor_declaration name: (_) @name parameters: (_) @signature) @function
(using_directive) @import
[(variable_declarator name: (_) @name "=") (assignment_expression left: (_) @name "=")] @variable
(property_declaration name: (_) @name) @label
