export default { "/t/:team/people": "member" };
