using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Hhs.Model.Dag;

/// <summary>The history graph (DAG) of one object: its validated entries, their predecessors and their tags.</summary>
/// <remarks>
/// <para>
/// Job: the log answers questions about history, such as "is this entry an ancestor of that one?", "where do two versions
/// fork?" and "which are the latest entries with this tag?". Data types compute their values from these answers.
/// </para>
/// <para>
/// Inputs and outputs: <see cref="Append(Header, IReadOnlyList{Tag})"/> takes a header that the caller has validated. Payloads
/// are stored elsewhere. Entries are numbered from 0 in arrival order, so an entry's number is higher than its ancestors'.
/// Queries use these numbers and <see cref="DagVersion"/>s, which are valid only for this log. A <see cref="Position"/> is portable.
/// </para>
/// <para>
/// Design: the graph is split into chains, in which each entry is an ancestor of the next. A history is then a count of entries
/// for each chain (<see cref="HistoryClock"/>), and an ancestor test is one lookup. A linear run of entries shares one clock.
/// A log with many large clocks keeps only some, and computes the others on demand (<c>EntryClocks</c>).
/// </para>
/// <para>
/// Threading: one thread appends and queries. Other threads may meanwhile call <see cref="Contains"/>, <see cref="TryIndex"/>,
/// <see cref="HashOf"/>, <see cref="PayloadHashOf"/> and <see cref="HeaderOf"/> for entries that this thread has published to them.
/// </para>
/// <para>
/// Invariants: the log only grows, and holds all predecessors of its entries. Like the TypeScript version, it accepts
/// redundant predecessors (one is an ancestor of another), and more than one entry without predecessors.
/// </para>
/// <para>Neighbours: <c>Replica</c> validates and appends entries. <c>CoverQuery</c>, <c>ForkQuery</c> and <c>TagIndex</c> run the searches.</para>
/// Source: docs/protocol/entries.md, docs/internals/decisions.md.
/// </remarks>
public sealed class DagLog
{
    private InternTable<ContentHash> _hashes;
    private readonly List<ContentHash> _payloadHashes = [];
    // The vector clock of each entry. Consecutive entries of a chain share one clock, so a stored clock can count too few entries for the
    // entry's own chain. Use ClockOf, which corrects that count.
    private readonly EntryClocks _clocks;
    private readonly ChainDecomposition _chains = new();
    private readonly TagIndex _tags;
    private RunLengthList _chainOf, _positionOf;

    // The predecessors of each entry. For an entry with exactly one predecessor, the value is that predecessor's number.
    // Otherwise the value is the bitwise complement of an offset into _prevPool, which holds a count and then the predecessors' numbers.
    private IntList _prev;
    private IntList _prevPool;

    private readonly TipSet _tips = new();
    private DagVersion? _frontier;      // The cached heads, or null after an append.
    private HistoryClock _clockOfAll = HistoryClock.Empty;
    private int _clockedCount;          // The number of entries that _clockOfAll includes.

    // The number of entries that were loaded from a store. Their payload hashes are not in memory, and are computed on demand.
    private int _restoredCount;
    private Func<ContentHash, Position, ContentHash> _payloadHashOf =
        (_, _) => throw new InvalidOperationException("no entry was restored");
    private UnindexedTags? _unindexed = new([]);

    // Maps between hashes and entry numbers if the log starts from a snapshot instead of the full history. Otherwise null.
    private SnapshotBase? _base;
    // The number of the last entry that was generated locally, for example to reproduce a snapshot, or -1 if there is none.
    private int _baseEntry = -1;

    /// <summary>Creates an empty log.</summary>
    public DagLog() => (_hashes, _tags, _clocks) = (new(), new(ChainPositionOf), new(this));

    /// <summary>Restores a log from a store, which has already checked the data's integrity. Tags are indexed later, when queries need them.</summary>
    /// <param name="start">The stored entries, starting with the first entry.</param>
    /// <param name="payloadHashOf">Computes a payload hash from an entry's hash and predecessors. It is called rarely, but also from other threads.</param>
    /// <exception cref="ArgumentException">An entry occurs twice.</exception>
    /// <exception cref="InvalidDataException">The blocks are inconsistent.</exception>
    internal DagLog(StoredLogData start, Func<ContentHash, Position, ContentHash> payloadHashOf)
    {
        _restoredCount = start.Count;
        _tags = new(ChainPositionOf);
        _clocks = new(this);
        _hashes = new(start.Hashes, _restoredCount);
        if (_restoredCount == 0) return;
        _payloadHashOf = payloadHashOf;
        _prev.Reserve(start.Hashes.Length);
        bool[] hasSuccessor = new bool[_restoredCount];
        var prev = default(IntList);
        int entry = 0;
        foreach (var block in start.Blocks)
        {
            var numbers = block.Prev.Span;
            for (int at = 0, end = entry + block.Count; entry < end;)
            {
                int run = entry == 0 ? 0 : Math.Min(RunLength(numbers[at..]), end - entry);
                if (run > 0)
                {
                    PlaceRun(entry, run);
                    hasSuccessor.AsSpan(entry - 1, run).Fill(true);
                    at += 2 * run;
                    entry += run;
                    continue;
                }
                if (!TryReadPrev(numbers, ref at, entry, ref prev))
                    throw new InvalidDataException("the object's index is unreadable, so the store is damaged");
                var before = prev.Span;
                Place(entry++, before);
                foreach (int p in before) hasSuccessor[p] = true;
            }
        }
        for (entry = 0; entry < _restoredCount; entry++)
        {
            int next = hasSuccessor.AsSpan(entry).IndexOf(false);
            if (next < 0) break;
            _tips.Add(entry += next, []);
        }
        _unindexed = new(start.Blocks);
    }

    /// <summary>The number of entries in the log.</summary>
    public int Count => _hashes.Count;

    /// <summary>The current version, whose heads are the entries without successors.</summary>
    public DagVersion FrontierVersion => _frontier ??= new(_tips.Entries, ClockOfAll());

    /// <summary>The hashes of the current heads, which are the entries without successors.</summary>
    public Position Frontier => PositionOf(FrontierVersion);

    /// <summary>Returns true if the entry is in the log.</summary>
    public bool Contains(ContentHash hash) => _hashes.TryFind(hash, out _);

    /// <summary>Finds an entry's number by its hash. Returns false if the entry is not in the log.</summary>
    internal bool TryIndex(ContentHash hash, out int entry) => _hashes.TryFind(hash, out entry);

    /// <summary>Returns the hash of the entry with the given number.</summary>
    public ContentHash HashOf(int entry) => _hashes[entry];

    /// <summary>Returns the hash of the entry's payload.</summary>
    internal ContentHash PayloadHashOf(int entry) => HeaderOf(entry).PayloadHash;

    /// <summary>Returns the numbers of the entry's predecessors, in the order of their hashes.</summary>
    internal ReadOnlySpan<int> PrevOf(int entry)
    {
        var links = LinksOf(entry);
        return SharedMerges.AreAmong(links) ? SortByHash([.. Merges.HeadsOf(links)]).ToArray() : links;
    }

    /// <summary>Returns the stored predecessors of an entry or a shared merge. See <see cref="SharedMerges"/>.</summary>
    internal ReadOnlySpan<int> LinksOf(int entry)
    {
        if (entry < 0) return Merges.LinksOf(entry);
        int code = _prev[entry];
        return code >= 0 ? _prev.Slice(entry, 1) : _prevPool.Slice(~code + 1, _prevPool[~code]);
    }

    /// <summary>Rebuilds the entry's header.</summary>
    internal Header HeaderOf(int entry)
    {
        var (prev, hash) = (PositionOf(PrevOf(entry)), HashOf(entry));
        return new(entry < _restoredCount ? _payloadHashOf(hash, prev) : _payloadHashes[entry - _restoredCount], prev, hash);
    }

    /// <summary>Returns the entry's tags.</summary>
    public IReadOnlyList<Tag> TagsOf(int entry) => Unindexed?.TagsOf(entry) ?? Index.TagsOf(entry);

    /// <summary>Returns the first tag of an entry whose key starts with a prefix, or null.</summary>
    internal Tag? FindTag(int entry, string keyPrefix)
    {
        if (Unindexed is not { } unindexed) return _tags.FindTag(entry, keyPrefix);
        foreach (var tag in unindexed.TagsOf(entry))
        {
            if (tag.Key.StartsWith(keyPrefix, StringComparison.Ordinal)) return tag;
        }
        return null;
    }

    /// <summary>
    /// Returns all distinct index tags with the key, in order of first appearance.
    /// For example, a set tags each added element, so this yields all elements that were ever added.
    /// </summary>
    internal IEnumerable<Tag> TagValues(string key) => Unindexed?.MayHave(key) == false ? [] : Index.TagsUnder(key);

    /// <summary>Appends an entry and returns its number.</summary>
    /// <exception cref="ArgumentException">The entry is in the log already, or a predecessor is not.</exception>
    public int Append(Header header, IReadOnlyList<Tag> tags)
    {
        var hashes = header.PrevEntryHashes.Hashes;
        Span<int> prev = hashes.Length <= 64 ? stackalloc int[hashes.Length] : new int[hashes.Length];
        if (_base is not null)
        {
            if (!_base.TryResolve(header.PrevEntryHashes, out int[]? resolved))
                throw new ArgumentException($"a predecessor of entry {header.Hash.Short} is not in the log", nameof(header));
            prev = resolved;
        }
        else for (int i = 0; i < prev.Length; i++)
        {
            if (!_hashes.TryFind(hashes[i], out prev[i]))
                throw new ArgumentException($"predecessor {hashes[i].Short} of entry {header.Hash.Short} is not in the log", nameof(header));
        }

        // Refuse a duplicate. Appending the entry again would wrongly make it one of the log's heads (its entries without successors).
        int entry = _hashes.Add(header.Hash, out bool isNew);
        if (!isNew) throw new ArgumentException($"entry {header.Hash.Short} is in the log already", nameof(header));
        Place(entry, prev);
        return FinishAppend(entry, header.PayloadHash, prev, tags);
    }

    /// <summary>Appends a new entry of a decrypted log, on a result of <see cref="SharedMerges.Reduce"/>. Only one thread may read such a log.</summary>
    internal int AppendOnLinks(ContentHash hash, int[] links, IReadOnlyList<Tag> tags)
    {
        if (!SharedMerges.AreAmong(links)) return Append(new(hash, PositionOf(links), hash), tags);
        int entry = _hashes.Add(hash, out _);
        int[] prev = Merges.Use(links);
        PlaceMerge(entry, links, prev);
        return FinishAppend(entry, hash, prev, tags);
    }

    /// <summary>Writes a decrypted log to a snapshot. The hashes are left out, because the encrypted log has them.</summary>
    internal void Save(SnapshotWriter writer)
    {
        writer.WriteInts(_prev.Span);
        writer.WriteInts(_prevPool.Span);
        Merges.Save(writer);
        writer.WriteInts(_tips.Entries);
        Index.Save(writer);
    }

    /// <summary>Fills an empty log with the entries that <see cref="Save"/> wrote. It takes ownership of the array, which may have spare capacity.</summary>
    internal void Restore(SnapshotReader reader, ContentHash[] hashes)
    {
        var prev = reader.ReadInts();
        _hashes = new(hashes, prev.Length);
        _restoredCount = prev.Length;
        _payloadHashOf = (hash, _) => hash;
        _prev.Reserve(hashes.Length);
        PlaceSaved(prev, reader.ReadInts(), SharedMerges.ReadSaved(reader));
        foreach (int tip in reader.ReadInts()) _tips.Add(tip, []);
        Index.Restore(reader);
    }

    /// <summary>The hashes of all entries, by number.</summary>
    internal ReadOnlySpan<ContentHash> Hashes => _hashes.Values;

    private int FinishAppend(int entry, ContentHash payloadHash, ReadOnlySpan<int> prev, IReadOnlyList<Tag> tags)
    {
        _payloadHashes.Add(payloadHash);
        if (_unindexed is null) _tags.Add(tags);
        else _unindexed.Add(tags);

        _tips.Add(entry, prev);
        _frontier = null;
        return entry;
    }

    /// <summary>Returns those hashes in <paramref name="position"/> whose entries are not in the log. The result is empty if none is missing.</summary>
    internal Position MissingOf(Position position)
    {
        if (_base is not null) return _base.MissingOf(position);
        List<ContentHash>? missing = null;   // The list is allocated lazily, because usually nothing is missing.
        foreach (var hash in position.Hashes)
        {
            if (!Contains(hash)) (missing ??= []).Add(hash);
        }
        return Position.Of(CollectionsMarshal.AsSpan(missing));
    }

    /// <summary>
    /// Converts a version given by entry hashes to a version given by this log's entry numbers.
    /// Returns false if an entry is not in the log. <see cref="MissingOf"/> tells which.
    /// </summary>
    public bool TryVersion(Position position, [NotNullWhen(true)] out DagVersion? version)
    {
        version = null;
        if (_base is not null)
        {
            if (_base.TryResolve(position, out int[]? resolved)) version = VersionOf(resolved);
            return version is not null;
        }
        var tips = new int[position.Count];
        for (int i = 0; i < tips.Length; i++)
        {
            if (!TryIndex(position[i], out tips[i])) return false;
        }
        version = VersionOf(tips);
        return true;
    }

    /// <summary>Returns the version whose only head is the entry.</summary>
    internal DagVersion VersionOf(int entry) => _clocks.LazyOf(entry) is null ? new([entry], ClockOf(entry)) : LazyVersionOf([entry]);

    /// <summary>
    /// Returns the number of entries in the entry's history, including the entry itself.
    /// The cost is proportional to the number of chains (linear sequences of entries) in the log.
    /// </summary>
    internal long HistorySizeOf(int entry) => ClockOf(entry).Sum();

    /// <summary>
    /// Returns the number of entries in the version's history. The cost is proportional to the number of chains (linear sequences of entries) in the log.
    /// </summary>
    internal long HistorySizeOf(DagVersion version) => version.Clock.Sum();

    /// <summary>Returns the version whose heads are the given entries. Their order and any duplicates do not matter.</summary>
    internal DagVersion VersionOf(params ReadOnlySpan<int> entries)
    {
        if (entries.Length == 0) return DagVersion.Empty;
        if (entries.Length == 1) return VersionOf(entries[0]);
        int[] tips = entries.ToArray();
        Array.Sort(tips);
        int distinct = 0;
        for (int i = 0; i < tips.Length; i++)
        {
            if (i == 0 || tips[i] != tips[i - 1]) tips[distinct++] = tips[i];
        }
        return _clocks.AreSmall ? new(tips[..distinct], UnionClock(tips.AsSpan(0, distinct))) : LazyVersionOf(tips[..distinct]);
    }

    /// <summary>Returns the version on which an entry is based.</summary>
    internal DagVersion VersionBefore(int entry) => VersionOfLinks(LinksOf(entry));

    /// <summary>Returns the version that links stand for. The heads of <see cref="SharedMerges"/> are listed only on demand.</summary>
    internal DagVersion VersionOfLinks(ReadOnlySpan<int> links) =>
        SharedMerges.AreAmong(links) ? new(new LazyClock(_clocks, links.ToArray())) : VersionOf(links);

    /// <summary>Returns true if no head of the version is an ancestor of another.</summary>
    internal bool IsMinimal(DagVersion version) => MinimalCover(version) == version;

    /// <summary>Returns the version that contains the given entries and their ancestors, with no head that is an ancestor of another head.</summary>
    internal DagVersion MinimalVersionOf(IEnumerable<int> entries) => VersionOf(RemoveAncestors([.. entries.Distinct().Order()]));

    /// <summary>Returns the hashes of the version's heads.</summary>
    internal Position PositionOf(DagVersion version) => version.CachedPosition ??= PositionOf(version.Tips);

    /// <summary>Returns true if the entry is one of the version's heads or an ancestor of a head.</summary>
    public bool Includes(DagVersion version, int entry) => version.Lazy is { } lazy ? _clocks.Includes(lazy, entry) : Includes(version.Clock, entry);

    /// <summary>Returns true if <paramref name="version"/> contains the whole history of <paramref name="other"/>.</summary>
    public bool Includes(DagVersion version, DagVersion other)
    {
        foreach (int tip in other.Tips)
        {
            if (!Includes(version, tip)) return false;
        }
        return true;
    }

    /// <summary>Returns true if <paramref name="entry"/> is <paramref name="later"/> or one of its ancestors.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Precedes(int entry, int later) =>
        _chainOf[entry] == _chainOf[later] ? entry <= later : _clocks.Precedes(entry, later);

    /// <summary>Enumerates the version's history, each entry after its predecessors. Entries may be appended during the enumeration.</summary>
    internal IEnumerable<int> EntriesIn(DagVersion version)
    {
        if (version.Tips.Length == 0) yield break;
        var (last, clock) = (version.Tips[^1], version.Clock);
        for (int entry = 0; entry <= last; entry++)
        {
            if (Includes(clock, entry)) yield return entry;
        }
    }

    /// <summary>
    /// Returns the entries that are in <paramref name="upTo"/> but not in <paramref name="after"/>, each after its predecessors.
    /// The cost depends on how much the versions differ, and not on the size of the log.
    /// </summary>
    public IReadOnlyList<int> EntriesBetween(DagVersion after, DagVersion upTo)
    {
        var entries = new List<int>();
        foreach (var (chain, from, to) in HistoryClock.Differences(after.Clock, upTo.Clock))
        {
            for (int position = from; position < to; position++) entries.Add(_chains.EntryAt(chain, position));
        }
        entries.Sort();
        return entries;
    }

    /// <summary>
    /// Returns the entries that match the filter, and are in <paramref name="upTo"/> but not in <paramref name="after"/>.
    /// It uses binary searches in the tag index instead of scanning the entries.
    /// </summary>
    public IReadOnlyList<int> EntriesBetween(DagVersion after, DagVersion upTo, TagFilter filter)
    {
        var entries = new List<int>();
        if (!TryFindPostings(filter, out var terms)) return entries;
        if (terms.Length == 0) return EntriesBetween(after, upTo);
        ref readonly var term = ref terms[0];
        for (int n = 0; n < term.ChainCount; n++)
        {
            int chain = term.Chain(n);
            int end = CountIncluded(term, n, upTo);
            for (int k = CountIncluded(term, n, after); k < end; k++)
            {
                int position = term.Position(n, k);
                bool hasAllTerms = true;
                for (int other = 1; other < terms.Length && hasAllTerms; other++) hasAllTerms = terms[other].Contains(chain, position);
                if (hasAllTerms) entries.Add(_chains.EntryAt(chain, position));
            }
        }
        entries.Sort();
        return entries;
    }

    /// <summary>Returns an equivalent version without the heads that are ancestors of other heads.</summary>
    internal DagVersion MinimalCover(DagVersion version)
    {
        if (version.HasSharedMerges) return version;
        int[] tips = RemoveAncestors(version.Tips);
        if (tips.Length == version.Tips.Length) return version;
        return version.Lazy is { } lazy ? new(tips, lazy) : new(tips, version.Clock);
    }

    /// <summary>
    /// Caches the last result of <c>ObjectDelta.BoundOf</c>, which tells how far back in the history a comparison of two versions must
    /// look. All objects that are nested in this log ask for the same result.
    /// </summary>
    // The array has at most one item. An array is used so that other threads see the whole tuple replaced atomically.
    internal (DagVersion Start, DagVersion End, DagVersion Answer)[] LastRevisionBound { get; set; } = [];

    /// <summary>Finds where the histories of two versions diverge.</summary>
    internal ForkPosition Fork(DagVersion a, DagVersion b) => ForkQuery.Run(this, a, b);

    /// <summary>Returns the latest version that is contained in all given versions.</summary>
    /// <exception cref="ArgumentException">No version is given.</exception>
    internal DagVersion Meet(params ReadOnlySpan<DagVersion> versions)
    {
        if (versions.Length == 0) throw new ArgumentException("at least one version is required", nameof(versions));
        var meet = MinimalCover(versions[0]);
        // An intersection is costly, so skip a version if it already contains the result so far.
        // With many concurrent versions, the first two usually give the final result, and all others are skipped.
        foreach (var version in versions[1..])
        {
            if (!Includes(version, meet)) meet = ForkQuery.CommonFrontier(this, meet, version);
        }
        return meet;
    }

    /// <summary>
    /// Returns the part of a version's history that comes before <paramref name="entry"/>, meaning that it consists of the entry's
    /// ancestors. Returns <paramref name="version"/> itself if that part is the whole history.
    /// </summary>
    internal DagVersion SharedHistory(DagVersion version, int entry)
    {
        var ancestors = VersionBefore(entry);
        return Includes(ancestors, version) ? version : Meet(version, ancestors);
    }

    /// <summary>
    /// Returns the latest entries in the version's history that match the filter and the predicate, sorted by hash.
    /// "Latest" means that no other match descends from them.
    /// </summary>
    /// <remarks>
    /// The search continues past entries that do not match. The predicate is called in descending order of entry number,
    /// and is not called for ancestors of a match. Source: docs/protocol/entries.md#covers.
    /// </remarks>
    internal IReadOnlyList<int> Cover(DagVersion from, TagFilter filter, Func<int, bool>? predicate = null) =>
        CoverQuery.Run(this, from, DagVersion.Empty, filter, predicate);

    /// <summary>
    /// A shortcut for <see cref="Cover"/> of one tag, given by its number in <see cref="Index"/>.
    /// Returns the cover's only entry, or -1 if the caller must search.
    /// </summary>
    internal int FindSoleLatest(int tag, DagVersion from, Func<int, bool>? predicate)
    {
        int latest = _tags.FindSoleLatest(tag, this);
        return latest >= 0 && Includes(from, latest) && (predicate is null || predicate(latest)) ? latest : -1;
    }

    /// <summary>
    /// Returns the latest entries in the history of <paramref name="from"/> that match the filter and the predicate, and are concurrent
    /// with every head of <paramref name="to"/>.
    /// </summary>
    /// <remarks>
    /// An entry is concurrent with a head if it is not that head, its ancestor or its descendant. The search continues past other entries.
    /// Source: docs/protocol/entries.md#covers.
    /// </remarks>
    internal IReadOnlyList<int> ConcurrentCover(DagVersion from, DagVersion to, TagFilter filter, Func<int, bool>? predicate = null) =>
        CoverQuery.Run(this, from, to, filter, predicate);

    /// <summary>
    /// Returns the latest entries in the history of <paramref name="from"/> that match the filter and the predicate, and are concurrent
    /// with <paramref name="to"/>.
    /// </summary>
    /// <remarks>
    /// Normally, a concurrent entry is outside the history of <paramref name="to"/> and descends from none of its heads.
    /// If <paramref name="lackingAnyTip"/> is true, the entry may descend from some of those heads, but not from all.
    /// No entry is then concurrent with the empty version.
    /// </remarks>
    internal IReadOnlyList<int> ConcurrentCover(DagVersion from, DagVersion to, TagFilter filter, Func<int, bool>? predicate, bool lackingAnyTip)
    {
        if (ReferenceEquals(from, to)) return [];
        if (lackingAnyTip && to.Tips.Length == 0) return [];
        return CoverQuery.Run(this, from, to, filter, predicate, lackingAnyTip);
    }

    /// <summary>
    /// Returns true if the entry is concurrent with the version: it is outside the version's history, and descends from none of the
    /// version's heads. If <paramref name="lackingAnyTip"/> is true, the entry may descend from some heads, but not from all.
    /// </summary>
    internal bool IsConcurrent(DagVersion version, int entry, bool lackingAnyTip) =>
        !Includes(version, entry) && !DescendsFrom(entry, version, ofAllTips: lackingAnyTip);

    /// <summary>Returns true if the entry's history contains any head of the version, or all heads if <paramref name="ofAllTips"/> is true.</summary>
    internal bool DescendsFrom(int entry, DagVersion version, bool ofAllTips)
    {
        foreach (int tip in version.Tips)
        {
            if (Precedes(tip, entry) != ofAllTips) return !ofAllTips;
        }
        return ofAllTips;
    }

    /// <summary>
    /// Returns the largest version that contains neither the given entries nor their descendants.
    /// It costs one binary search for each chain (linear sequence of entries) in the log.
    /// </summary>
    /// <param name="entries">The entries to exclude. Hashes that are not in the log are ignored.</param>
    /// <param name="count">The result contains only entries whose numbers are below this count.</param>
    internal DagVersion VersionWithout(IEnumerable<ContentHash> entries, int count)
    {
        var numbers = entries.Select(hash => TryIndex(hash, out int entry) ? entry : -1).Where(entry => entry >= 0);
        int[] earliest = [.. numbers.Order().DistinctBy(ChainOf)];
        var ends = new List<int>();
        for (int chain = 0; chain < _chains.Count; chain++)
        {
            // Find by binary search how many entries of this chain belong to the result.
            // Each entry of a chain descends from the previous one, so once an entry is excluded, all later entries are too.
            int taken = 0, left = _chains.LengthOf(chain);
            while (taken < left)
            {
                int middle = (taken + left) / 2, entry = _chains.EntryAt(chain, middle);
                if (entry >= count || Array.Exists(earliest, other => Precedes(other, entry))) left = middle;
                else taken = middle + 1;
            }
            if (taken > 0) ends.Add(_chains.EntryAt(chain, taken - 1));
        }
        return MinimalVersionOf(ends);
    }

    /// <summary>Returns the ascending numbers of all entries that have the tag.</summary>
    internal IReadOnlyList<int> EntriesWith(Tag tag) => EntriesBetween(DagVersion.Empty, FrontierVersion, TagFilter.Of(tag));

    /// <summary>
    /// Returns true if the entry was generated locally from trusted data, for example to reproduce the snapshot from which this log starts.
    /// </summary>
    /// <remarks>Such entries take effect regardless of their author's permissions, because their data was already validated.</remarks>
    internal bool IsOfBase(int entry) => entry <= _baseEntry;

    /// <summary>
    /// Makes all present and future entries take effect without checking their authors' permissions.
    /// Use it for a log that is generated locally from data that was already validated.
    /// </summary>
    internal void TrustAllEntries() => _baseEntry = int.MaxValue;

    /// <summary>True if all entries of this log take effect without a check of their authors' permissions.</summary>
    internal bool TrustsAllEntries => _baseEntry == int.MaxValue;

    /// <summary>
    /// Completes the start of a log that is built from a snapshot.
    /// Call it after appending the generated entries that reproduce the snapshot's data.
    /// It appends a placeholder entry for the snapshot's <paramref name="version"/>, so that real entries can build on that version.
    /// </summary>
    internal void FinishSnapshotBase(Position version)
    {
        var name = CanonicalJson.Hash(version.ToLiteral());
        int entry = Append(new Header(name, PositionOf(FrontierVersion), name), []);
        (_base, _baseEntry) = (new(version, entry, _hashes), entry);
    }

    /// <summary>
    /// Finds, for each tag and tag key in the filter, the list of entries that have it. The lists are sorted by length.
    /// Returns false if any list would be empty.
    /// </summary>
    internal bool TryFindPostings(TagFilter filter, out Postings[] terms)
    {
        terms = [];
        return Unindexed?.TryFind(filter, ChainPositionOf, out terms) ?? Index.TryFind(filter, out terms);
    }

    /// <summary>Returns how many of the entries that a tag has in its <paramref name="nth"/> chain are in the version's history.</summary>
    internal int CountIncluded(in Postings term, int nth, DagVersion version)
    {
        int chain = term.Chain(nth);
        if (version.Lazy is not { Cached: null } || term.ChainCount > SearchedChainsMax) return term.CountBelow(nth, version.Clock.Get(chain));
        // A few searches cost less than the version's clock. The newest entry is tried first, because most versions have it.
        int low = 0, high = term.CountBelow(nth, int.MaxValue);
        for (int at = high - 1; low < high; at = (low + high) / 2)
        {
            if (Includes(version, _chains.EntryAt(chain, term.Position(nth, at)))) low = at + 1; else high = at;
        }
        return low;
    }

    internal ChainDecomposition Chains => _chains;

    internal EntryClocks Clocks => _clocks;

    internal SharedMerges Merges => field ??= new(this);

    /// <summary>Returns the highest entry in the history of an entry or a shared merge.</summary>
    internal int NewestOf(int link) => link < 0 ? Merges.NewestOf(link) : link;

    internal TagIndex Index
    {
        get
        {
            if (_unindexed is not null) BuildTagIndex();
            return _tags;
        }
    }

    /// <summary>Builds a part of <see cref="Index"/>, so that a UI thread can pause in between. Returns false if a short log or no part is left.</summary>
    internal bool IndexMoreTags(int entries) => Count > entries && _unindexed?.AddBlocksTo(_tags, entries) == true;

    internal int ChainOf(int entry) => _chainOf[entry];

    internal int PositionInChain(int entry) => _positionOf[entry];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal bool Includes(HistoryClock clock, int entry) => clock.Get(_chainOf[entry]) > _positionOf[entry];

    /// <summary>Returns the vector clock of the entry's history, including the entry itself.</summary>
    internal HistoryClock ClockOf(int entry) => _clocks[entry].With(_chainOf[entry], _positionOf[entry] + 1);

    /// <summary>
    /// Returns the vector clock of the combined history of <paramref name="clock"/> and <paramref name="entry"/>, including the entry itself.
    /// </summary>
    internal HistoryClock UnionClock(HistoryClock clock, int entry) => _clocks.LazyOf(entry) is null
        ? HistoryClock.Max(clock, _clocks[entry]).With(_chainOf[entry], _positionOf[entry] + 1)
        : _clocks.Unite(clock, entry);

    /// <summary>Returns the entries that are not ancestors of another given entry. The input must be distinct and ascending, and so is the result.</summary>
    internal int[] RemoveAncestors(ReadOnlySpan<int> entries)
    {
        if (entries.Length <= 1) return entries.ToArray();
        if (entries is [int first, int second]) return Precedes(first, second) ? [second] : [first, second];
        var maximal = new List<int>();
        var ancestors = HistoryClock.Empty;
        var flat = FlatClock.Suits(this, entries) ? new FlatClock(this) : null;
        // Descendants have higher numbers, so iterating backwards visits them before their ancestors.
        for (int i = entries.Length - 1; i >= 0; i--)
        {
            if (flat?.Includes(entries[i]) ?? Includes(ancestors, entries[i])) continue;
            maximal.Add(entries[i]);
            if (flat is not null) flat.Add(entries[i]);
            else if (i > 0) ancestors = UnionClock(ancestors, entries[i]);
        }
        maximal.Reverse();
        return [.. maximal];
    }

    /// <summary>Sorts entries by the ordinal order of their hashes.</summary>
    internal List<int> SortByHash(List<int> entries)
    {
        if (entries.Count > 1) entries.Sort((x, y) => _hashes[x].CompareTo(_hashes[y]));
        return entries;
    }

    internal Position PositionOf(ReadOnlySpan<int> entries)
    {
        if (entries.Length == 0) return Position.Empty;
        if (_base is not null && entries.Contains(_baseEntry)) return _base.PositionOf(entries);
        var hashes = new ContentHash[entries.Length];
        for (int i = 0; i < hashes.Length; i++) hashes[i] = _hashes[entries[i]];
        return Position.Of(hashes);
    }

    /// <summary>Returns the vector clock of the entries' combined history, including the entries themselves.</summary>
    internal HistoryClock UnionClock(ReadOnlySpan<int> entries)
    {
        if (SharedMerges.AreAmong(entries)) return _clocks.Unite(HistoryClock.Empty, entries);
        if (FlatClock.Suits(this, entries))
        {
            var flat = new FlatClock(this);
            for (int i = entries.Length - 1; i >= 0; i--) flat.Add(entries[i]);
            return flat.ToClock();
        }
        var clock = HistoryClock.Empty;
        if (!_clocks.AreSmall) return _clocks.Unite(clock, entries);
        foreach (int entry in entries) clock = UnionClock(clock, entry);
        return clock;
    }

    private DagVersion LazyVersionOf(int[] tips) => new(tips, new LazyClock(_clocks, tips));

    // Records a new entry's predecessors and vector clock, and appends the entry to a chain (a sequence in which each entry is an ancestor
    // of the next).
    private void Place(int entry, ReadOnlySpan<int> prev)
    {
        if (prev.Length == 1) PlaceAfter(entry, prev[0]);
        else PlaceMerge(entry, prev, prev);
    }

    // Places all entries and shared merges, given the saved values of _prev and _prevPool.
    private void PlaceSaved(ReadOnlySpan<int> prev, ReadOnlySpan<int> pool, Queue<int[]> merges)
    {
        for (int entry = 0; entry < prev.Length; entry++)
        {
            int code = prev[entry];
            if (code < 0)
            {
                if (merges.Count > 0) Merges.AddSaved(merges, entry);
                var links = pool.Slice(~code + 1, pool[~code]);
                PlaceMerge(entry, links, SharedMerges.AreAmong(links) ? Merges.Use(links) : links);
            }
            else
            {
                PlaceAfter(entry, code);
            }
            int first = entry + 1;
            while (entry + 1 < prev.Length && prev[entry + 1] == entry) entry++;
            if (entry >= first) PlaceRun(first, entry + 1 - first);
        }
        Merges.AddSaved(merges, prev.Length);
    }

    private void PlaceAfter(int entry, int prev)
    {
        _prev.Add(prev);
        if (IsChainEnd(prev))
        {
            _clocks.AddShared(prev);
            Append(_chainOf[prev], entry, isJunction: false);
            return;
        }
        var ancestors = _clocks.AreSmall ? _clocks.Add(ClockOf(prev)) : _clocks.Add([prev]);
        Append(_chains.ChooseChain(ancestors), entry, isJunction: true);
    }

    // The entry is stored with `links`, and may continue the chain of one of `prev`. The two differ only if there are shared merges.
    private void PlaceMerge(int entry, ReadOnlySpan<int> links, ReadOnlySpan<int> prev)
    {
        _prev.Add(~_prevPool.Count);
        _prevPool.Add(links.Length);
        foreach (int link in links) _prevPool.Add(link);
        int chain = -1;
        foreach (int p in prev)
        {
            if ((chain < 0 || _chainOf[p] < chain) && IsChainEnd(p)) chain = _chainOf[p];
        }
        foreach (int p in prev)
        {
            if (_chainOf[p] != chain && IsChainEnd(p)) _chains.MarkIdle(_chainOf[p]);
        }
        bool isSmall = _chains.Count <= HistoryClock.Slots && !SharedMerges.AreAmong(links);
        var ancestors = isSmall ? _clocks.Add(MergeSmallClocks(links)) : _clocks.Add(links);
        Append(chain < 0 ? _chains.ChooseChain(ancestors) : chain, entry, isJunction: true);
    }

    // A clock of few chains is one array, so it has no parts to share. Filling one array saves the clocks in between.
    private HistoryClock MergeSmallClocks(ReadOnlySpan<int> prev)
    {
        int[] counts = new int[_chains.Count];
        foreach (int p in prev)
        {
            _clocks[p].Raise(counts);
            int chain = _chainOf[p], count = _positionOf[p] + 1;
            if (counts[chain] < count) counts[chain] = count;
        }
        return HistoryClock.OfLeaf(counts);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Append(int chain, int entry, bool isJunction)
    {
        _chainOf.Add(chain);
        _positionOf.Add(_chains.Append(chain, entry, isJunction));
    }

    // Returns the vector clock of the whole log. The clock is updated only when it is read, so that appending many entries does not create
    // a new clock for each of them.
    private HistoryClock ClockOfAll()
    {
        if (Count - _clockedCount > _chains.Count)
        {
            for (int chain = 0; chain < _chains.Count; chain++) _clockOfAll = _clockOfAll.With(chain, _chains.LengthOf(chain));
            _clockedCount = Count;
        }
        for (; _clockedCount < Count; _clockedCount++)
        {
            if (IsChainEnd(_clockedCount)) _clockOfAll = _clockOfAll.With(_chainOf[_clockedCount], _positionOf[_clockedCount] + 1);
        }
        return _clockOfAll;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsChainEnd(int entry) => _positionOf[entry] == _chains.LengthOf(_chainOf[entry]) - 1;

    // `numbers` encodes the predecessors of consecutive entries. Returns how many of the first entries simply follow the previous entry.
    // Each such entry is encoded as the two bytes 1, 1: one predecessor, at distance one.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int RunLength(ReadOnlySpan<byte> numbers)
    {
        // Placing a short run entry by entry is faster. Concurrent writers leave many of them.
        if (numbers is not [1, 1, 1, 1, 1, 1, 1, 1, ..]) return 0;
        int other = numbers.IndexOfAnyExcept((byte)1);
        return (other < 0 ? numbers.Length : other) / 2;
    }

    // Does the same as calling Place for `count` consecutive entries, but faster.
    // Each entry's only predecessor must be the entry before it, so all of them join the same chain as entry `first` - 1.
    private void PlaceRun(int first, int count)
    {
        int chain = _chainOf[first - 1];
        _clocks.AddShared(first - 1, count);
        _prev.AddRun(first - 1, count);
        _positionOf.AddRun(_positionOf[first - 1] + 1, 1, count);
        _chainOf.AddRun(chain, 0, count);
        _chains.AppendRun(chain, first, count);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryReadPrev(ReadOnlySpan<byte> from, ref int at, int entry, ref IntList prev)
    {
        prev.Truncate(0);
        if (!Varint.TryRead(from, ref at, out long count)) return false;
        for (; count > 0; count--)
        {
            if (!Varint.TryRead(from, ref at, out long distance) || distance < 1 || distance > entry) return false;
            prev.Add(entry - (int)distance);
        }
        return true;
    }

    // The entries' tags in their unindexed form, which queries must scan, or null once the tag index exists.
    // The getter builds the index when the scans have become too expensive.
    private UnindexedTags? Unindexed
    {
        get
        {
            if (_unindexed?.ShouldBuildIndex == true) BuildTagIndex();
            return _unindexed;
        }
    }

    private (int Chain, int Position) ChainPositionOf(int entry) => (_chainOf[entry], _positionOf[entry]);

    private void BuildTagIndex()
    {
        _unindexed!.AddTo(_tags);
        _unindexed = null;
    }

    private const int SearchedChainsMax = 4;
}
