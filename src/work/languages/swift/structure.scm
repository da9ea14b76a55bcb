(attribute) @decorator
(class_declaration name: (_) @name) @group
(class_declaration "extension") @group @repeats
(function_declaration name: (simple_identifier) @name) @function
(function_declaration (parameter) @signature) @function
(import_declaration) @import
(property_declaration name: (_) @name) @variable
