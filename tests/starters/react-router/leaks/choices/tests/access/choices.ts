export default { "/t/:team/choices": "member" };
