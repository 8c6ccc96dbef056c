using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Relay;

/// <summary>An object that a relay hosts, or is fetching.</summary>
/// <param name="Id">The object.</param>
/// <param name="Owner">The key id that asked for it first, for whom it counts.</param>
/// <param name="LastUsed">When somebody last asked for it, took part in it or wrote to it.</param>
public sealed record HostedObject(ContentHash Id, KeyId Owner, DateTimeOffset LastUsed)
{
    /// <summary>What it takes in the store.</summary>
    public long Bytes { get; init; }

    /// <summary>Connected peers that take part in it.</summary>
    public int Users { get; init; }

    /// <summary>Why it is not carried any more; null while it is.</summary>
    public RelayStop? Stopped { get; init; }

    /// <summary>Number of pieces that it has when it is whole; null unless it is known to be an attachment.</summary>
    internal int? Pieces { get; init; }

    /// <summary>The same with so many bytes in the store. An attachment counts without its Base64, and as one piece at least.</summary>
    internal HostedObject Taking(long stored) => this with { Bytes = Pieces is null || stored == 0 ? stored : Math.Max(PieceBytes, stored / 4 * 3) };

    /// <summary>Bytes that an attachment is still to grow by, without its last piece, which may be short.</summary>
    internal long BytesToCome => Math.Max(0, ((Pieces.GetValueOrDefault() - 1L) * PieceBytes) - Bytes);

    private const int PieceBytes = Model.Types.Attachments.Pieces.SealedBytes;
}

/// <summary>Bound that an object has gone beyond by growing.</summary>
public enum RelayStop
{
    /// <summary>That of one object: for good, or until the bound is raised.</summary>
    ObjectBytes,
    /// <summary>That of its owner's objects together.</summary>
    KeyBytes,
    /// <summary>That of the relay.</summary>
    AllBytes,
}
