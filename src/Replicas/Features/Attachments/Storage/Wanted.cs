using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>An attachment that is named or opened, and not whole here.</summary>
internal sealed class Wanted(ContentHash id, WantBatch batch)
{
    public ContentHash Id => id;

    public WantBatch Batch => batch;

    /// <summary>The objects that name it. Their peers are asked.</summary>
    public List<NamingObject> By { get; } = [];

    /// <summary>Its size, if it is small enough to be fetched unasked.</summary>
    public long? SmallSize { get; set; }

    /// <summary>Its size, while somebody reads it.</summary>
    public long? OpenSize { get; set; }

    public bool IsOpen => OpenSize is not null;

    /// <summary>Its size, while it is fetched for <see cref="Askers"/>.</summary>
    public long? AskedSize { get; set; }

    public long Size => Math.Max(SmallSize ?? AskedSize ?? 0, OpenSize ?? 0);

    /// <summary>Highest while it is read here, and lowest while nobody waits for it.</summary>
    public int Urgency => IsOpen ? 2 : AskedSize is null ? 0 : 1;

    /// <summary>The latest questions of peers for it. See <see cref="Wants.TagOf"/>.</summary>
    public IReadOnlyList<(long Peer, long Timestamp)> Questions { get; set; } = [];

    /// <summary>The peers that wait for it.</summary>
    public IReadOnlyList<long> Askers { get; set; } = [];

    /// <summary>Bytes that the store had of it at the last look.</summary>
    public long Stored { get; set; }

    /// <summary>The peers that were asked in this round.</summary>
    public List<KeyId> Asked { get; } = [];

    /// <summary>Questions that did not bring it.</summary>
    public int Misses { get; set; }

    /// <summary>Rounds in which all peers were asked in vain.</summary>
    public int Rounds { get; set; }

    /// <summary>When the next round begins; null during one.</summary>
    public TimeSpan? RestsUntil { get; set; }

    /// <summary>Whether a peer has joined since the round ended, and is asked meanwhile.</summary>
    public bool HasNewPeer { get; set; }

    public bool IsDue => RestsUntil is null || HasNewPeer;

    /// <summary>Ends its transfer; null without one.</summary>
    public CancellationTokenSource? Running { get; set; }

    /// <summary>Since when a peer is asked that has sent nothing yet, and whether the next peer may be asked instead.</summary>
    public (TimeSpan Since, bool MayMoveOn)? Unanswered { get; set; }

    /// <summary>Whether its transfer only waits, and leaves the line to another one.</summary>
    public bool IsStalled { get; set; }
}

/// <summary>References that were noticed together. Thousands that lead to nothing fall behind together, and later ones pass them.</summary>
internal sealed class WantBatch
{
    /// <summary>Questions in a row that brought none of them.</summary>
    public int Misses { get; set; }
}
