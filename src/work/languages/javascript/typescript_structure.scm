(abstract_class_declaration name: (_) @name) @group
(internal_module name: (_) @name) @group @repeats
(enum_declaration name: (_) @name) @function
(interface_declaration "interface" @signature name: (_) @name) @function @inert
(type_alias_declaration "type" @signature name: (_) @name) @function @inert
(public_field_definition name: (_) @name) @variable
(public_field_definition value: (arrow_function body: (_) @body)) @function
(property_signature name: (_) @name) @label
(enum_assignment name: (_) @name) @label
(export_statement [(interface_declaration) (type_alias_declaration) (ambient_declaration)]) @inert
(ambient_declaration) @inert
(as_expression "as" @inert (predefined_type) @inert)
