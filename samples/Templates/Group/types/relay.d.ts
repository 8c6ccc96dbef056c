/** The relay's address, as `KEY@URL`. Program.cs serves this module. */
declare const relay: string;
export default relay;
