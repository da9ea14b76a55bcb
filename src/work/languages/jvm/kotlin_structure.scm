(annotation) @decorator
[(class_declaration name: (_) @name) (object_declaration name: (_) @name)] @group
(function_declaration name: (_) @name (function_value_parameters) @signature) @function
(function_declaration (user_type) @signature ".") @function
(package_header) @import @first
(import) @import
(property_declaration (variable_declaration . (identifier) @name)) @variable
