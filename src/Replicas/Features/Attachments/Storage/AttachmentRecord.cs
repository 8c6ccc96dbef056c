namespace Hhs.Replicas;

/// <summary>
/// Persistent bookkeeping for an attachment that is completely or partly stored on this device.
/// An attachment that is only referenced, with nothing downloaded, has no record.
/// </summary>
/// <param name="Id">The attachment.</param>
internal sealed record AttachmentRecord(ContentHash Id)
{
    /// <summary>Total number of pieces, or null while the attachment is being added.</summary>
    public int? Pieces { get; init; }

    /// <summary>Number of pieces stored on this device.</summary>
    public int StoredPieces { get; init; }

    /// <summary>
    /// The downloaded bytes that count towards the download quota of each object in <see cref="Referrers"/>.
    /// A file counts only if it is small enough for automatic download, or was fetched for a peer.
    /// </summary>
    public long FetchedBytes { get; init; }

    /// <summary>Time at which the attachment was last added or opened, in seconds since 1970, or 0 for never.</summary>
    public long LastUsed { get; init; }

    /// <summary>Number of consecutive daily scans that found no reference to the attachment.</summary>
    public int UnreferencedScans { get; init; }

    /// <summary>The time at which a scan for unreferenced attachments last increased or reset <c>UnreferencedScans</c>, in seconds since 1970.</summary>
    public long LastScanned { get; init; }

    /// <summary>The local objects that refer to the attachment, or once did.</summary>
    public IReadOnlyList<ContentHash> Referrers { get; init; } = [];

    /// <summary>Each peer's latest answer about whether it has the attachment.</summary>
    public IReadOnlyList<PeerAnswer> Peers { get; init; } = [];

    public bool IsComplete => StoredPieces >= Pieces;

    public PeerAnswer? AnswerOf(KeyId peer) => Peers.FirstOrDefault(answer => answer.Peer == peer);

    public AttachmentRecord With(PeerAnswer answer) => this with { Peers = [.. Peers.Where(old => old.Peer != answer.Peer).TakeLast(PeersMax - 1), answer] };

    /// <summary>
    /// Returns a copy of the record with the peer's answer to an upload offer. Each refusal lengthens the back-off before the next offer.
    /// A refusal during a running back-off is not counted.
    /// </summary>
    public AttachmentRecord With(PeerAnswer confirmation, TransferOutcome outcome)
    {
        var old = AnswerOf(confirmation.Peer);
        int refusals = old is { HasAll: false } ? old.Refusals + (old.IsExpired(Id, confirmation.Day) ? 1 : 0) : 1;
        var answer = outcome == TransferOutcome.Whole ? confirmation : confirmation with { Refusals = refusals, IsFull = outcome == TransferOutcome.Declined };
        return answer == old ? this : With(answer);
    }

    public byte[] ToBytes() => JsonText.Write(Literal.Map.Of(
        ("by", new Literal.Array([.. Referrers.Select(id => (Literal)id.ToString())])),
        ("fetched", FetchedBytes),
        ("here", StoredPieces),
        ("looked", LastScanned),
        ("looks", UnreferencedScans),
        ("peers",
            new Literal.Array([.. Peers.Select(one => (Literal)new Literal.Array(one.Peer.ToString(), one.Day, one.Refusals, one.IsFull, one.Restarts))])),
        ("pieces", Pieces ?? -1),
        ("used", LastUsed)));

    /// <summary>
    /// Parses a stored record. Returns null if it is damaged. The next scan then creates a new record, whose count of unreferenced days starts at zero.
    /// </summary>
    public static AttachmentRecord? Read(ContentHash id, ReadOnlySpan<byte> bytes)
    {
        if (!LiteralReader.TryRead(bytes, int.MaxValue, out var literal, out _) || literal is not Literal.Map map) return null;
        if (map["by"] is not Literal.Array by || map["peers"] is not Literal.Array peers || map["pieces"] is not Literal.Number pieces) return null;
        var (referrers, answers) = (new List<ContentHash>(), new List<PeerAnswer>());
        foreach (var one in by.Items) if (ContentHash.TryParse((one as Literal.String)?.Value, out var referrer)) referrers.Add(referrer);
        foreach (var one in peers.Items)
        {
            if (one is not Literal.Array { Items: [Literal.String key, Literal.Number day, Literal.Number refusals, Literal.Boolean isFull, ..] } all) continue;
            int restarts = all.Items is [_, _, _, _, Literal.Number count, ..] ? (int)count.Value : 0;
            if (KeyId.TryParse(key.Value, out var peer)) answers.Add(new(peer, (int)day.Value, (int)refusals.Value, isFull.Value, restarts));
        }
        return new(id)
        {
            Pieces = pieces.Value < 0 ? null : (int)pieces.Value,
            StoredPieces = (int)Number("here"),
            FetchedBytes = Number("fetched"),
            LastUsed = Number("used"),
            UnreferencedScans = (int)Number("looks"),
            LastScanned = Number("looked"),
            Referrers = referrers,
            Peers = answers,
        };

        long Number(string name) => map[name] is Literal.Number number ? (long)number.Value : 0;
    }

    private const int PeersMax = 64;
}

/// <summary>A peer's latest answer about whether it has an attachment.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Day">The date of the answer, in days since 1970.</param>
/// <param name="Refusals">The number of consecutive refusals, or 0 if the peer has confirmed all pieces.</param>
/// <param name="IsFull">Whether the peer is a relay that had no space.</param>
/// <param name="Restarts">The peer's restart count at that time. See <see cref="AttachmentRecords.RestartsOf"/>.</param>
internal sealed record PeerAnswer(KeyId Peer, int Day, int Refusals = 0, bool IsFull = false, int Restarts = 0)
{
    public bool HasAll => Refusals == 0;

    /// <summary>
    /// Returns whether this answer is too old, so that the peer must be asked again.
    /// A refusal is valid for one day, and each repeated refusal doubles that, up to 30 days.
    /// A confirmation expires on a fixed day of the attachment's 30-day cycle.
    /// </summary>
    public bool IsExpired(ContentHash attachment, int today)
    {
        if (today < Day) return true;   // An answer dated in the future means that the clock was set back, so treat it as expired.
        return HasAll ? HasCheckDayBetween(attachment, Day, today) : today - Day >= Math.Min(CheckPeriodDays, 1 << Math.Min(Refusals - 1, 5));
    }

    /// <summary>
    /// Returns whether a check of the attachment falls due after day <paramref name="after"/>, up to and including day <paramref name="upTo"/>.
    /// </summary>
    /// <remarks>
    /// Peers are asked about each attachment again every 30 days.
    /// The day is derived from the attachment's id, so that the requests are spread over the month.
    /// </remarks>
    public static bool HasCheckDayBetween(ContentHash attachment, int after, int upTo)
    {
        int offset = BitConverter.ToUInt16(attachment.ToBytes()) % CheckPeriodDays;
        return (upTo + offset) / CheckPeriodDays > (after + offset) / CheckPeriodDays;
    }

    /// <summary>Maximum number of days between two requests to a peer about an attachment.</summary>
    public const int CheckPeriodDays = 30;
}
