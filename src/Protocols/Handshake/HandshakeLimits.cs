namespace Hhs.Protocols;

/// <summary>Size and time limits of the handshake. They are needed because the peer is not authenticated yet.</summary>
internal static class HandshakeLimits
{
    /// <summary>The maximum size of a message, in bytes. A longer message closes the connection.</summary>
    /// <remarks>The longest messages of the TypeScript version, with hybrid keys and signatures, are under 8 KiB.</remarks>
    public const int MessageBytesMax = 16 * 1024;

    /// <summary>The maximum number of fields in a message. A message with more fields closes the connection.</summary>
    public const int FieldsMax = 16;

    /// <summary>The maximum number of key agreements that an initiator may offer. A longer list closes the connection.</summary>
    public const int KemNamesMax = 32;

    /// <summary>The length of the nonce at the start of message 1, in bytes.</summary>
    public const int NonceBytes = 32;

    /// <summary>The timeout of the whole handshake. When it expires, the connection is closed.</summary>
    /// <remarks>The TypeScript version has no such limit. Source: docs/protocol/handshake.md#checks.</remarks>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);
}
