using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Actors.Attachments;

/// <summary>
/// Stored record about an attachment that is completely or partly on this device. A reference alone, without stored entries, gets no record.
/// </summary>
/// <param name="Id">The attachment.</param>
internal sealed record KeptRecord(ContentHash Id)
{
    /// <summary>Total number of pieces, or null while the attachment is being added.</summary>
    public int? Pieces { get; init; }

    /// <summary>Number of pieces stored on this device.</summary>
    public int Here { get; init; }

    /// <summary>
    /// Bytes downloaded, if the file is small enough for automatic download or was fetched for a peer.
    /// They count towards the quota of each object in <see cref="By"/>.
    /// </summary>
    public long Fetched { get; init; }

    /// <summary>Time at which the attachment was last added or opened, in seconds since 1970, or 0 for never.</summary>
    public long Used { get; init; }

    /// <summary>Number of consecutive daily scans that found no reference to the attachment.</summary>
    public int Looks { get; init; }

    /// <summary>Time of the last daily scan that was counted for the attachment, in seconds since 1970.</summary>
    public long Looked { get; init; }

    /// <summary>The local objects that refer to the attachment, or once did.</summary>
    public IReadOnlyList<ContentHash> By { get; init; } = [];

    /// <summary>Each peer's latest answer about whether it has the attachment.</summary>
    public IReadOnlyList<PeerAnswer> Peers { get; init; } = [];

    public bool IsWhole => Here >= Pieces;

    public PeerAnswer? AnswerOf(KeyId peer) => Peers.FirstOrDefault(answer => answer.Peer == peer);

    public KeptRecord With(PeerAnswer answer) => this with { Peers = [.. Peers.Where(old => old.Peer != answer.Peer).TakeLast(PeersMax - 1), answer] };

    /// <summary>Returns a copy with the outcome of an offer. A refusal that repeats before the back-off has expired does not lengthen the back-off.</summary>
    public KeptRecord With(PeerAnswer yes, TransferOutcome outcome)
    {
        var old = AnswerOf(yes.Peer);
        int noes = old is { HasAll: false } ? old.Noes + (old.IsOld(Id, yes.Day) ? 1 : 0) : 1;
        var answer = outcome == TransferOutcome.Whole ? yes : yes with { Noes = noes, IsFull = outcome == TransferOutcome.Declined };
        return answer == old ? this : With(answer);
    }

    public byte[] ToBytes() => JsonText.Write(Literal.Map.Of(
        ("by", new Literal.Array([.. By.Select(id => (Literal)id.ToString())])),
        ("fetched", Fetched),
        ("here", Here),
        ("looked", Looked),
        ("looks", Looks),
        ("peers", new Literal.Array([.. Peers.Select(one => (Literal)new Literal.Array(one.Peer.ToString(), one.Day, one.Noes, one.IsFull, one.Restarts))])),
        ("pieces", Pieces ?? -1),
        ("used", Used)));

    /// <summary>Parses a stored record. Returns null if it is damaged; the next scan then creates a new record, and counts the days from zero.</summary>
    public static KeptRecord? Read(ContentHash id, ReadOnlySpan<byte> bytes)
    {
        if (!LiteralReader.TryRead(bytes, int.MaxValue, out var literal, out _) || literal is not Literal.Map map) return null;
        if (map["by"] is not Literal.Array by || map["peers"] is not Literal.Array peers || map["pieces"] is not Literal.Number pieces) return null;
        var (namers, answers) = (new List<ContentHash>(), new List<PeerAnswer>());
        foreach (var one in by.Items) if (ContentHash.TryParse((one as Literal.String)?.Value, out var namer)) namers.Add(namer);
        foreach (var one in peers.Items)
        {
            if (one is not Literal.Array { Items: [Literal.String key, Literal.Number day, Literal.Number noes, Literal.Boolean isFull, ..] } all) continue;
            int restarts = all.Items is [_, _, _, _, Literal.Number count, ..] ? (int)count.Value : 0;
            if (KeyId.TryParse(key.Value, out var peer)) answers.Add(new(peer, (int)day.Value, (int)noes.Value, isFull.Value, restarts));
        }
        return new(id)
        {
            Pieces = pieces.Value < 0 ? null : (int)pieces.Value,
            Here = (int)Number("here"),
            Fetched = Number("fetched"),
            Used = Number("used"),
            Looks = (int)Number("looks"),
            Looked = Number("looked"),
            By = namers,
            Peers = answers,
        };

        long Number(string name) => map[name] is Literal.Number number ? (long)number.Value : 0;
    }

    private const int PeersMax = 64;
}

/// <summary>A peer's latest answer about whether it has an attachment.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Day">The date of the answer, in days since 1970.</param>
/// <param name="Noes">The number of consecutive refusals, or 0 if the peer has confirmed all pieces.</param>
/// <param name="IsFull">Whether the peer is a relay that had no space.</param>
/// <param name="Restarts">The peer's restart count at that time. See <see cref="KeptRecords.RestartsOf"/>.</param>
internal sealed record PeerAnswer(KeyId Peer, int Day, int Noes = 0, bool IsFull = false, int Restarts = 0)
{
    public bool HasAll => Noes == 0;

    /// <summary>
    /// Returns whether to ask the peer again. Refusals back off by 1, 2, 4 and up to 30 days. A confirmation expires on the attachment's next check day.
    /// </summary>
    public bool IsOld(ContentHash attachment, int today)
    {
        if (today < Day) return true;   // The clock was set back.
        return HasAll ? HasOwnDay(attachment, Day, today) : today - Day >= Math.Min(Period, 1 << Math.Min(Noes - 1, 5));
    }

    /// <summary>Returns whether the attachment's check day is later than <paramref name="after"/> and no later than <paramref name="upTo"/>.</summary>
    /// <remarks>Each attachment has one check day in every 30, derived from its id, so that a store's requests are spread over the month.</remarks>
    public static bool HasOwnDay(ContentHash attachment, int after, int upTo)
    {
        int own = BitConverter.ToUInt16(attachment.ToBytes()) % Period;
        return (upTo + own) / Period > (after + own) / Period;
    }

    /// <summary>Maximum number of days between two requests to a peer about an attachment.</summary>
    public const int Period = 30;
}
