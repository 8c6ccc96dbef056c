namespace Hhs.Protocols;

/// <summary>The messages that a group sends on its topic, beside the sync messages. Source: docs/protocol/topics.md#groups.</summary>
internal static class GroupMessage
{
    /// <summary>The first byte, by which they differ from all sync messages.</summary>
    public const byte FirstByte = 5;

    /// <summary>The kinds, in the second byte.</summary>
    public const byte Greeting = 0, Data = 1;

    public static bool IsGroupMessage(ReadOnlySpan<byte> message) => message is [FirstByte, ..];
}
