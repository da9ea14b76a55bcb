export default { "/usage": "user" };
