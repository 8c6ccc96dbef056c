using System.Collections.Immutable;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>The seats, each device's highest number, and the judged writes in their order.</summary>
internal sealed record TrueState(
    ImmutableSortedDictionary<string, SeatWrite> Seats, ImmutableDictionary<KeyId, long> Numbers, ImmutableList<(ContentHash Write, bool IsLive)> Judged);

/// <summary>Computes the state that every reader must have at a place. It knows which keys are true, and applies the seats' rules by itself.</summary>
internal sealed class Truth(Archive archive)
{
    private readonly Dictionary<ContentHash, SeatWrite> _writes = [];   // By the hash of the JSON.
    private readonly Dictionary<ChapterPlace, TrueState> _states = [];
    private readonly Dictionary<(ContentHash Entry, ContentHash Key), PlainWrite?> _opened = [];

    /// <summary>Makes a write known, and returns its JSON.</summary>
    public byte[] Add(SeatWrite write)
    {
        byte[] json = JsonText.Write(write.Transaction);
        _writes[ContentHash.Of(json)] = write;
        return json;
    }

    /// <summary>Returns the first true key up to a place, or null.</summary>
    public GroupEntry? KeyAt(ChapterPlace place) =>
        archive.BlocksUpTo(place).SelectMany(block => block.Entries).FirstOrDefault(entry => archive.Seeds.GetValueOrDefault(entry.Id) is not null);

    public TrueState At(ChapterPlace place)
    {
        if (_states.TryGetValue(place, out var state)) return state;
        var chapter = archive[place.ChapterId];
        state = chapter.Seal is { } start ? At(start.Ending!) : new(ImmutableSortedDictionary.Create<string, SeatWrite>(StringComparer.Ordinal), [], []);
        if (KeyAt(place) is not { } key) return _states[place] = state;
        foreach (var block in archive.BlocksUpTo(place))
        {
            var at = archive[((ChapterSeal)block.Seal.Body).At];
            foreach (var entry in block.Entries.Where(entry => entry.Body is ChapterEntry.Transaction)) state = Judge(state, Open(entry, chapter, key), at);
        }

        return _states[place] = state;
    }

    private PlainWrite? Open(GroupEntry entry, Line chapter, GroupEntry key)
    {
        if (_opened.TryGetValue((entry.Id, key.Id), out var known)) return known;
        return _opened[(entry.Id, key.Id)] = TransactionCipher.TryDecrypt(entry, archive.ChapterKey(chapter, archive.Seeds[key.Id]!));
    }

    private TrueState Judge(TrueState state, PlainWrite? plain, Line at)
    {
        if (plain is null || plain.Number <= state.Numbers.GetValueOrDefault(plain.Device)) return state;
        if (!_writes.TryGetValue(ContentHash.Of(plain.Json.Span), out var write)) return state;

        var (person, holder) = (at.PersonOf(plain.Device), state.Seats.GetValueOrDefault(write.Seat)?.By);
        bool isLive = write.By is null ? holder is null || holder == person : holder is null && write.By == person;
        var seats = !isLive ? state.Seats : write.By is null ? state.Seats.Remove(write.Seat) : state.Seats.Add(write.Seat, write);
        return new(seats, state.Numbers.SetItem(plain.Device, plain.Number), state.Judged.Add((plain.IdIn(archive.Group), isLive)));
    }
}
