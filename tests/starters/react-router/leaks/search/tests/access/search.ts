export default { "/t/:team/search": "member" };
