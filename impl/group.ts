export { Group } from "./parts/group.ts";
export { Waiting } from "./parts/waiting.ts";
