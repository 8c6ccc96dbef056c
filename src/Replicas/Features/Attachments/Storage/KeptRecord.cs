using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Actors.Attachments;

/// <summary>The keeper's note of an attachment that is here, in whole or in part. A reference to nothing has none.</summary>
/// <param name="Id">The attachment.</param>
internal sealed record KeptRecord(ContentHash Id)
{
    /// <summary>Pieces that it has in all; null while it is being added.</summary>
    public int? Pieces { get; init; }

    /// <summary>Pieces that are here.</summary>
    public int Here { get; init; }

    /// <summary>Bytes that have been fetched, if it is small enough to come unasked. They count towards the share of each object in <see cref="By"/>.</summary>
    public long Fetched { get; init; }

    /// <summary>When it was added or opened last, in seconds since 1970; 0 for never.</summary>
    public long Used { get; init; }

    /// <summary>Daily looks in a row that found no name.</summary>
    public int Looks { get; init; }

    /// <summary>When the last of them was, in seconds since 1970.</summary>
    public long Looked { get; init; }

    /// <summary>The objects that have ever named it here.</summary>
    public IReadOnlyList<ContentHash> By { get; init; } = [];

    /// <summary>The last answers of peers.</summary>
    public IReadOnlyList<PeerAnswer> Peers { get; init; } = [];

    public bool IsWhole => Here >= Pieces;

    public PeerAnswer? AnswerOf(KeyId peer) => Peers.FirstOrDefault(answer => answer.Peer == peer);

    public KeptRecord With(PeerAnswer answer) => this with { Peers = [.. Peers.Where(old => old.Peer != answer.Peer).TakeLast(PeersMax - 1), answer] };

    /// <summary>With the outcome of an offer. The same answer twice on one day is no news, and no reason for a longer pause.</summary>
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

    /// <summary>Null for a damaged note: the next look makes a new one, and counts from the start.</summary>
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

/// <summary>A peer's last answer about an attachment.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Day">When, in days since 1970.</param>
/// <param name="Noes">Refusals in a row; 0 if it has shown to have all pieces.</param>
/// <param name="IsFull">Whether it is a relay without room.</param>
/// <param name="Restarts">The peer's <see cref="KeptRecords.RestartsOf"/> then.</param>
internal sealed record PeerAnswer(KeyId Peer, int Day, int Noes = 0, bool IsFull = false, int Restarts = 0)
{
    public bool HasAll => Noes == 0;

    /// <summary>Whether the peer is to be asked again: after a no in 1, 2, 4 and at most 30 days, otherwise on the attachment's own day.</summary>
    public bool IsOld(ContentHash attachment, int today)
    {
        if (today < Day) return true;   // the clock was set back
        return HasAll ? HasOwnDay(attachment, Day, today) : today - Day >= Math.Min(Period, 1 << Math.Min(Noes - 1, 5));
    }

    /// <summary>Whether an attachment's day of each 30 is after one day, and not after another. So a store's questions spread over the month.</summary>
    public static bool HasOwnDay(ContentHash attachment, int after, int upTo)
    {
        int own = BitConverter.ToUInt16(attachment.ToBytes()) % Period;
        return (upTo + own) / Period > (after + own) / Period;
    }

    /// <summary>Most days between two questions to a peer.</summary>
    public const int Period = 30;
}
