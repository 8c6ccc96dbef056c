namespace Hhs.Loop;

/// <summary>Describes how a connection was established, and which objects to request on it.</summary>
/// <param name="ExpectedKey">The expected key of the other peer if this side starts the handshake; null if this side responds.</param>
internal sealed record ConnectionOrigin(KeyId? ExpectedKey)
{
    /// <summary>The address that was dialled; null if it is unknown.</summary>
    public string? Address { get; init; }

    /// <summary>Whether the connection passes through a blind relay.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>The ids of the objects to request from the remote peer; null to request every object that the remote peer is allowed to sync.</summary>
    public IReadOnlyCollection<string>? RequestedTopics { get; init; }
}
