using System.Collections.Immutable;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests;

/// <summary>The seats, each device's highest number, the judged writes in their order, and the bills.</summary>
internal sealed record TrueState(
    ImmutableSortedDictionary<string, SeatWrite> Seats, ImmutableDictionary<KeyId, long> Numbers, ImmutableList<(ContentHash Write, bool IsLive)> Judged)
{
    public TrueBills Bills { get; init; } = TrueBills.Empty;
}

/// <summary>Computes the state that every reader must have at a place. It knows which keys are true, and applies the rules by itself.</summary>
internal sealed class Truth(Archive archive)
{
    private readonly Dictionary<ContentHash, SeatWrite> _writes = [];   // By the hash of the JSON.
    private readonly Dictionary<ContentHash, Literal.Map[]> _billWrites = [];
    private readonly Dictionary<ContentHash, string> _malformed = [];
    private readonly Dictionary<ChapterPlace, TrueState> _states = [];
    private readonly Dictionary<(ContentHash Entry, ContentHash Key), PlainWrite?> _opened = [];

    /// <summary>The features of format 2 in the sealed writes that honest devices have read, each with its outcome.</summary>
    public HashSet<(ContentHash Write, string Use)> UsesOfFormat2 { get; } = [];

    /// <summary>Makes a write known, and returns its JSON.</summary>
    public byte[] Add(SeatWrite write) => Add(_writes, write.Transaction, write);

    public byte[] AddBills(Literal.Map transaction, Literal.Map[] operations) => Add(_billWrites, transaction, operations);

    public byte[] AddMalformed(Literal.Map transaction, string feature) => Add(_malformed, transaction, feature);

    /// <summary>Returns the first true key up to a place, or null.</summary>
    public GroupEntry? KeyAt(ChapterPlace place) =>
        archive.BlocksUpTo(place).SelectMany(block => block.Entries).FirstOrDefault(entry => archive.Seeds.GetValueOrDefault(entry.Id) is not null);

    public TrueState At(ChapterPlace place)
    {
        if (_states.TryGetValue(place, out var state)) return state;
        var chapter = archive[place.ChapterId];
        state = chapter.Seal is { } start ? At(start.Ending!) : new(ImmutableSortedDictionary.Create<string, SeatWrite>(StringComparer.Ordinal), [], []);
        if (KeyAt(place) is not { } key) return _states[place] = state;
        foreach (var block in archive.BlocksUpTo(place).SkipWhile(IsBeforeKey))
        {
            foreach (var entry in block.Entries.Where(entry => entry.Body is ChapterEntry.Transaction))
            {
                if (entry.Body is ChapterEntry.Transaction { IsQuiet: true }) UsesOfFormat2.Add((entry.Id, "quiet"));
                state = Judge(state, Open(entry, chapter, key), (ChapterSeal)block.Seal.Body);
            }
        }

        return _states[place] = state;

        bool IsBeforeKey(Block block) => block.Seal.Body is ChapterSeal { Time: not null } && block.Entries.All(entry => entry.Id != key.Id);
    }

    private static byte[] Add<T>(Dictionary<ContentHash, T> known, Literal.Map transaction, T meaning)
    {
        byte[] json = JsonText.Write(transaction);
        known[ContentHash.Of(json)] = meaning;
        return json;
    }

    private PlainWrite? Open(GroupEntry entry, Line chapter, GroupEntry key)
    {
        if (_opened.TryGetValue((entry.Id, key.Id), out var known)) return known;
        return _opened[(entry.Id, key.Id)] = TransactionCipher.TryDecrypt(entry, archive.ChapterKey(chapter, archive.Seeds[key.Id]!));
    }

    private TrueState Judge(TrueState state, PlainWrite? plain, ChapterSeal seal)
    {
        if (plain is null || plain.Number <= state.Numbers.GetValueOrDefault(plain.Device)) return state;
        var (json, id, person) = (ContentHash.Of(plain.Json.Span), plain.IdIn(archive.Group), archive[seal.At].PersonOf(plain.Device));
        if (_malformed.TryGetValue(json, out string? feature)) UsesOfFormat2.Add((id, $"malformed {feature}"));

        TrueState? after;
        if (_writes.TryGetValue(json, out var write)) after = JudgeSeat(state, write, person);
        else if (!_billWrites.TryGetValue(json, out var operations)) return state;
        else after = JudgeBills(state, operations, new($"{person}", archive[seal.At].RightOf(person) == Right.Own, seal.Time ?? 0, id));
        return (after ?? state) with { Numbers = state.Numbers.SetItem(plain.Device, plain.Number), Judged = state.Judged.Add((id, after is not null)) };
    }

    private static TrueState? JudgeSeat(TrueState state, SeatWrite write, KeyId person)
    {
        var holder = state.Seats.GetValueOrDefault(write.Seat)?.By;
        if (write.By is null) return holder is null || holder == person ? state with { Seats = state.Seats.Remove(write.Seat) } : null;
        return holder is null && write.By == person ? state with { Seats = state.Seats.Add(write.Seat, write) } : null;
    }

    private TrueState? JudgeBills(TrueState state, Literal.Map[] operations, BillWriter writer)
    {
        var (bills, refusal) = state.Bills.Judge(operations, writer);
        var live = operations.Select(operation => $"live {operation.Text("action")}{(operation.Has("was") ? " with was" : "")}");
        foreach (string use in refusal is null ? live : [$"refused for {refusal}"]) UsesOfFormat2.Add((writer.Write, use));
        return refusal is null ? state with { Bills = bills } : null;
    }
}
