namespace Hhs.Protocols;

/// <summary>The whole log of a small object, ready to be sent to a device that has none of it.</summary>
/// <param name="Heads">The heads of the log.</param>
/// <param name="Message">A packed announcement of those heads, with all entries.</param>
internal sealed record EncodedLog(Position Heads, ReadOnlyMemory<byte> Message);
