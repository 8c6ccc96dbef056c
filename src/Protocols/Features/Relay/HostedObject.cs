namespace Hhs.Protocols.Relay;

/// <summary>An object that a relay hosts or is fetching.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The key id whose quota the object counts against. It is normally the one that first requested the object.</param>
/// <param name="LastUsed">The last time at which a peer requested, synced or changed the object.</param>
public sealed record HostedObject(ContentHash Id, KeyId Owner, DateTimeOffset LastUsed)
{
    /// <summary>The object's size in the store, in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>The number of connected peers that sync the object.</summary>
    public int Users { get; init; }

    /// <summary>The reason why the relay has stopped syncing the object, or null if it still syncs the object.</summary>
    public RelayStop? Stopped { get; init; }

    /// <summary>The total number of pieces of an attachment. Null if the object is not known to be an attachment.</summary>
    internal int? Pieces { get; init; }

    /// <summary>
    /// Returns a copy with <c>Bytes</c> set from the stored size.
    /// For an attachment, the Base64 overhead is subtracted, and the result is at least the size of one piece (chunk).
    /// </summary>
    internal HostedObject WithStoredBytes(long stored) => this with { Bytes = Pieces is null || stored == 0 ? stored : Math.Max(PieceBytes, stored / 4 * 3) };

    /// <summary>The number of bytes by which an attachment will still grow, not counting its last piece, which may be short.</summary>
    internal long RemainingBytes => Math.Max(0, ((Pieces.GetValueOrDefault() - 1L) * PieceBytes) - Bytes);

    private const int PieceBytes = PieceCodec.EncryptedBytes;
}

/// <summary>The size limit that made a relay stop syncing a growing object.</summary>
public enum RelayStop
{
    /// <summary>The limit for one object. The object stays stopped until the limit is raised.</summary>
    ObjectBytes,
    /// <summary>The limit for all objects of the same owner.</summary>
    KeyBytes,
    /// <summary>The limit for all objects on the relay.</summary>
    AllBytes,
}
