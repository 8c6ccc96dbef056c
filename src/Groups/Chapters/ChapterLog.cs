using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>A local copy of one chapter: its blocks in order, one record each, and a small summary of them.</summary>
internal sealed class ChapterLog(IGroupStore store, ContentHash group, ContentHash chapter, string name)
{
    private readonly List<int> _keyBlocks = [];
    private readonly Dictionary<KeyId, List<(KeyId Author, int Block)>> _welcomes = [];
    private readonly Dictionary<int, Block> _new = [];   // These are read or sent next, so they are not parsed again.
    private int _at;   // The roster seal of the newest block.
    private GroupEntry? _tipSeal;

    public string Name => name;

    public ChapterPlace Tip { get; private set; } = ChapterPlace.StartOf(chapter);

    public int Count => Tip.Count;

    public ChapterClaims Claims { get; } = new();

    /// <summary>The numbers of the blocks that have keys.</summary>
    public IReadOnlyList<int> KeyBlocks => _keyBlocks;

    public int Transactions { get; private set; }

    /// <summary>Those of the <see cref="Transactions"/> that are quiet.</summary>
    public int QuietTransactions { get; private set; }

    public long TransactionBytes { get; private set; }

    /// <summary>The newest seal, or null if there is none.</summary>
    public GroupEntry? TipSeal => Count == 0 ? null : _tipSeal ??= BlockAt(Count).Seal;

    public ReadOnlyMemory<byte> BytesAt(int number) => _new.GetValueOrDefault(number)?.Bytes ?? store.Read(name, number - 1);

    public Block BlockAt(int number) => _new.GetValueOrDefault(number) ?? Block.ReadStored(group, BytesAt(number));

    /// <summary>Returns the entries of all records, also of those that the line does not count.</summary>
    public IEnumerable<GroupEntry> AllEntries() => Enumerable.Range(1, store.CountOf(name)).SelectMany(number => BlockAt(number).Entries);

    public void ForgetNewBlocks() => _new.Clear();

    public GroupEntry SealAt(int number) => number == Count ? TipSeal! : BlockAt(number).Seal;

    /// <summary>Returns true if this copy has the seals up to a place, and not those of another branch.</summary>
    public bool Reaches(ChapterPlace place) => place.Count <= Count && (place.Count == 0 || SealIdAt(place.Count) == place.Tip);

    /// <summary>Works like <see cref="Reaches"/>, and also counts the records that belong to another line.</summary>
    public bool Stores(ChapterPlace place) => place.Count <= store.CountOf(name) && (place.Count == 0 || BlockAt(place.Count).Id == place.Tip);

    /// <summary>Returns true if a block would be this copy's next, but follows another seal. The caller verifies that the sealer has signed it.</summary>
    public bool IsContradictedBy(Block block) =>
        block.Seal.Body is ChapterSeal { After: var after } && (after.ChapterId, after.Count) == (chapter, Count) && after != Tip;

    public IReadOnlyList<(KeyId Author, int Block)> WelcomesFor(KeyId reader) => _welcomes.GetValueOrDefault(reader) ?? [];

    /// <summary>Returns the reason why a block is not this copy's next, or null. The caller verifies its signatures.</summary>
    public Reject? WhyNot(Block block, Roster roster, Chapter known)
    {
        if (block.Seal.Body is not ChapterSeal seal || seal.After != Tip) return Ruling.No("the seal does not follow the chapter's newest seal");
        if (block.Seal.Author != known.Sealer) return Ruling.No("only the chapter's sealer may seal");
        if (seal.Time.HasValue != known.HasTime) return Ruling.No("a seal has a time exactly if its chapter's format is 2 or higher");
        if (HasOtherRecords) return Ruling.No("this copy of the chapter is of another line");
        if (Count >= known.Last?.Count) return Ruling.No("the chapter has ended before this seal");
        if (roster.Find(seal.At)?.Number is not { } at || !known.Contains(at) || at < _at) return Ruling.No("the seal names no present roster seal");
        var claims = new ChapterClaims(Claims);
        foreach (var entry in block.Entries)
        {
            if (claims.WhyNot(entry, roster, at) is { } why) return why;
            claims.Add(entry, roster);
        }
        return null;
    }

    public void Append(Block block, Roster roster)
    {
        store.Append(name, block.Bytes);
        Summarize(block, roster);
        _new[Count] = block;
    }

    /// <summary>Summarizes the stored blocks that a snapshot did not have. It stops at one whose roster seal is not in the line.</summary>
    public void Load(Roster roster)
    {
        while (Count < store.CountOf(name) && BlockAt(Count + 1) is var block && roster.Has(((ChapterSeal)block.Seal.Body).At)) Summarize(block, roster);
    }

    /// <summary>True if the log has records that belong to another line, so that no block can be added to it.</summary>
    public bool HasOtherRecords => Count < store.CountOf(name);

    public void Save(FieldWriter writer)
    {
        Tip.Write(writer).Int(_at).Int(Transactions).Int(QuietTransactions).Long(TransactionBytes).List(_keyBlocks, block => writer.Int(block));
        writer.List(_welcomes, welcomes => writer.KeyId(welcomes.Key).List(welcomes.Value, welcome => writer.KeyId(welcome.Author).Int(welcome.Block)));
        Claims.Save(writer);
    }

    /// <summary>Restores a new instance. Returns false if the snapshot does not fit the store.</summary>
    public bool TryRestore(FieldReader reader)
    {
        (Tip, _at, Transactions, QuietTransactions, TransactionBytes) = (ChapterPlace.Read(reader), reader.Int(), reader.Int(), reader.Int(), reader.Long());
        _keyBlocks.AddRange(reader.List(reader.Int));
        for (int left = reader.Int(); left > 0; left--) _welcomes.Add(reader.KeyId(), [.. reader.List(() => (reader.KeyId(), reader.Int()))]);
        Claims.Restore(reader);
        return Count <= store.CountOf(name) && Reaches(Tip);
    }

    // A reader asks for the seal before each new block. That block names it, which spares reading the store.
    private ContentHash SealIdAt(int number) => _new.GetValueOrDefault(number + 1)?.Seal.Body is ChapterSeal next ? next.After.Tip : SealAt(number).Id;

    private void Summarize(Block block, Roster roster)
    {
        (Tip, _tipSeal) = (new(chapter, Count + 1, block.Id), block.Seal);
        _at = roster.Find(((ChapterSeal)block.Seal.Body).At)!.Number;
        foreach (var entry in block.Entries)
        {
            Claims.Add(entry, roster);
            if (entry.Body is ChapterEntry.Transaction) (Transactions, TransactionBytes) = (Transactions + 1, TransactionBytes + entry.Bytes.Length);
            if (entry.Body is ChapterEntry.Transaction { IsQuiet: true }) QuietTransactions++;
            if (entry.Body is ChapterEntry.Key && _keyBlocks.LastOrDefault() != Count) _keyBlocks.Add(Count);
            if (entry.Body is not ChapterEntry.Welcome welcome) continue;
            if (!_welcomes.TryGetValue(welcome.ReaderId, out var welcomes)) _welcomes.Add(welcome.ReaderId, welcomes = new(1));
            welcomes.Add((entry.Author, Count));
        }
    }
}
