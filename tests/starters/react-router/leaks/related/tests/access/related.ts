export default { "/t/:team/related": "member" };
