using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Hhs.Model.Dag;

/// <summary>The graph of one object's admitted entries, and what can be asked about it.</summary>
/// <remarks>
/// Every entry gets a dense number in arrival order, which is a topological order; all else is integers. The graph is split
/// into totally ordered chains (<see cref="Chains"/>), so a history is a count for each chain (<see cref="HistoryClock"/>), and
/// whether one entry is in another's history is one look-up. Entries of a linear run share one clock.
/// Accepted as the original does: predecessors that are not minimal, and further entries without predecessors.
/// A caller appends only what it has checked; payloads are kept elsewhere. One thread appends and asks; other threads may
/// meanwhile use <see cref="Contains"/>, <see cref="TryIndex"/>, <see cref="HashOf"/>, <see cref="PayloadHashOf"/> and <see cref="HeaderOf"/>,
/// about entries whose numbers that thread has published to them.
/// Source: docs/protocol/entries.md, docs/decisions.md.
/// </remarks>
public sealed partial class DagLog
{
    private readonly Numbering<ContentHash> _hashes;
    private readonly List<ContentHash> _payloadHashes = [];
    private readonly Clocks _clocks = new();   // without the entry's own chain, whose count is position + 1
    private readonly MergeMemo _merges = new();
    private readonly Chains _chains = new();
    private readonly TagIndex _tags = new();
    private RunList _chainOf, _positionOf;

    // Predecessors: the number itself for one, ~offset into the pool (count, then numbers) otherwise.
    private IntList _prev;
    private IntList _prevPool;

    private readonly TipSet _tips = new();
    private DagVersion? _frontier;      // null when entries came since it was asked for
    private HistoryClock _clockOfAll = HistoryClock.Empty;
    private int _clockedCount;          // how many entries _clockOfAll contains

    /// <summary>Number of entries.</summary>
    public int Count => _hashes.Count;

    /// <summary>Minimal cover of all entries: those without successors.</summary>
    public DagVersion FrontierVersion => _frontier ??= new(_tips.Entries, ClockOfAll());

    /// <summary>The frontier as hashes.</summary>
    public Position Frontier => PositionOf(FrontierVersion);

    /// <summary>Whether the entry is in the log.</summary>
    public bool Contains(ContentHash hash) => _hashes.TryFind(hash, out _);

    /// <summary>The entry's number, if it is in the log.</summary>
    public bool TryIndex(ContentHash hash, out int entry) => _hashes.TryFind(hash, out entry);

    /// <summary>The entry's hash.</summary>
    public ContentHash HashOf(int entry) => _hashes[entry];

    /// <summary>The hash of the entry's payload.</summary>
    public ContentHash PayloadHashOf(int entry) => HeaderOf(entry).PayloadHash;

    /// <summary>The entry's predecessors in ordinal order of their hashes.</summary>
    public ReadOnlySpan<int> PrevOf(int entry)
    {
        int code = _prev[entry];
        return code >= 0 ? _prev.Slice(entry, 1) : _prevPool.Slice(~code + 1, _prevPool[~code]);
    }

    /// <summary>The entry's header, put together again.</summary>
    public Header HeaderOf(int entry)
    {
        var (prev, hash) = (PositionOf(PrevOf(entry)), HashOf(entry));
        return new(entry < _restored ? _payloadHashOf(hash, prev) : _payloadHashes[entry - _restored], prev, hash);
    }

    /// <summary>The entry's tags.</summary>
    public IReadOnlyList<Tag> TagsOf(int entry) => Unread?.TagsOf(entry) ?? Index.TagsOf(entry);

    /// <summary>All tags ever seen under a key, such as all elements of a set, in order of arrival.</summary>
    public IEnumerable<Tag> TagValues(string key) => Unread?.MayHave(key) == false ? [] : Index.TagsUnder(key);

    /// <summary>Those that only one entry bears, with that entry, if it is in a history and passes: it is their cover.</summary>
    internal IEnumerable<(string Value, int Entry)> LoneTags(string key, DagVersion from, Func<int, bool>? predicate) => Index.LoneTagsUnder(key)
        .Where(tag => tag.Position < from.Clock.Get(tag.Chain) && predicate?.Invoke(ChainsOfGraph.EntryAt(tag.Chain, tag.Position)) != false)
        .Select(tag => (tag.Value, ChainsOfGraph.EntryAt(tag.Chain, tag.Position)));

    /// <summary>Adds an entry; answers its number.</summary>
    /// <exception cref="ArgumentException">The entry is in the log already, or a predecessor is not.</exception>
    public int Append(Header header, IReadOnlyList<Tag> tags)
    {
        var hashes = header.PrevEntryHashes.Hashes;
        Span<int> prev = hashes.Length <= 64 ? stackalloc int[hashes.Length] : new int[hashes.Length];
        if (_base is not null)
        {
            if (!TryAbove(header.PrevEntryHashes, out int[]? above))
                throw new ArgumentException($"a predecessor of entry {header.Hash.Short} is not in the log", nameof(header));
            prev = above;
        }
        else for (int i = 0; i < prev.Length; i++)
        {
            if (!_hashes.TryFind(hashes[i], out prev[i]))
                throw new ArgumentException($"predecessor {hashes[i].Short} of entry {header.Hash.Short} is not in the log", nameof(header));
        }

        int entry = _hashes.Add(header.Hash, out bool isNew);
        // Appending an entry again would put it back into the frontier.
        if (!isNew) throw new ArgumentException($"entry {header.Hash.Short} is in the log already", nameof(header));
        _payloadHashes.Add(header.PayloadHash);
        int chain = Place(entry, prev);
        if (_unread is null) _tags.Add(tags, chain, _positionOf[entry]);
        else _unread.Add(tags);

        _tips.Add(entry, prev);
        _frontier = null;
        return entry;
    }

    /// <summary>The hashes of a position that are not in the log; the empty position if all are.</summary>
    public Position MissingOf(Position position)
    {
        if (_base is not null) return MissingAbove(position);
        List<ContentHash>? missing = null;   // of most entries there is none
        foreach (var hash in position.Hashes)
        {
            if (!Contains(hash)) (missing ??= []).Add(hash);
        }
        return Position.Of(CollectionsMarshal.AsSpan(missing));
    }

    /// <summary>Resolves a position; false if some hash is not in the log, see <see cref="MissingOf"/>.</summary>
    public bool TryVersion(Position position, [NotNullWhen(true)] out DagVersion? version)
    {
        version = null;
        if (_base is not null)
        {
            if (TryAbove(position, out int[]? above)) version = VersionOf(above);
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

    /// <summary>The version with the entry as its only tip.</summary>
    public DagVersion VersionOf(int entry) => new([entry], ClockOf(entry));

    /// <summary>How many entries the entry's history has, itself included. Costs one step a chain.</summary>
    public long HistorySizeOf(int entry) => SizeOf(ClockOf(entry));

    /// <summary>How many entries the version's history has. Costs one step a chain.</summary>
    internal long HistorySizeOf(DagVersion version) => SizeOf(version.Clock);

    /// <summary>The version with the entries as its tips, in any order, repeated or not.</summary>
    public DagVersion VersionOf(params ReadOnlySpan<int> entries)
    {
        if (entries.Length == 0) return DagVersion.Empty;
        if (entries.Length == 1) return VersionOf(entries[0]);
        int[] tips = entries.ToArray();
        Array.Sort(tips);
        int distinct = 0;
        var clock = HistoryClock.Empty;
        for (int i = 0; i < tips.Length; i++)
        {
            if (i > 0 && tips[i] == tips[i - 1]) continue;
            tips[distinct++] = tips[i];
            clock = Joined(clock, tips[i]);
        }
        return new(tips[..distinct], clock);
    }

    /// <summary>The version with the histories of the entries, in any order, repeated or not, whose tips do not reach one another.</summary>
    internal DagVersion MinimalVersionOf(IEnumerable<int> entries) => VersionOf(Maximal([.. entries.Distinct().Order()]));

    /// <summary>The version as hashes.</summary>
    public Position PositionOf(DagVersion version) => version.Names ??= PositionOf(version.Tips);

    /// <summary>Whether the entry is in the version's history (its own entries are).</summary>
    public bool Includes(DagVersion version, int entry) => Includes(version.Clock, entry);

    /// <summary>Whether all of the second version's history is in the first's.</summary>
    public bool Includes(DagVersion version, DagVersion other)
    {
        foreach (int tip in other.Tips)
        {
            if (!Includes(version.Clock, tip)) return false;
        }
        return true;
    }

    /// <summary>Whether the first entry is the second one or in its history.</summary>
    public bool Precedes(int entry, int later) =>
        _chainOf[entry] == _chainOf[later] ? entry <= later : _clocks[later].Get(_chainOf[entry]) > _positionOf[entry];

    /// <summary>The version's history, each entry after its predecessors. The log may grow meanwhile.</summary>
    public IEnumerable<int> EntriesIn(DagVersion version)
    {
        if (version.Tips.Length == 0) yield break;
        int last = version.Tips[^1];
        for (int entry = 0; entry <= last; entry++)
        {
            if (Includes(version.Clock, entry)) yield return entry;
        }
    }

    /// <summary>What is in one version's history and not in another's, each entry after its predecessors. Costs the difference.</summary>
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

    /// <summary>As <see cref="EntriesBetween(DagVersion, DagVersion)"/>, of the entries that pass a filter. Costs the result and a search a chain.</summary>
    public IReadOnlyList<int> EntriesBetween(DagVersion after, DagVersion upTo, TagFilter filter)
    {
        var entries = new List<int>();
        if (!TryFind(filter, out var terms)) return entries;
        if (terms.Length == 0) return EntriesBetween(after, upTo);
        ref readonly var term = ref terms[0];
        for (int n = 0; n < term.ChainCount; n++)
        {
            int chain = term.Chain(n);
            int end = term.CountBelow(n, upTo.Clock.Get(chain));
            for (int k = term.CountBelow(n, after.Clock.Get(chain)); k < end; k++)
            {
                int position = term.Position(n, k);
                bool bearsAll = true;
                for (int other = 1; other < terms.Length && bearsAll; other++) bearsAll = terms[other].Contains(chain, position);
                if (bearsAll) entries.Add(_chains.EntryAt(chain, position));
            }
        }
        entries.Sort();
        return entries;
    }

    /// <summary>The version with the same history whose tips do not reach one another.</summary>
    public DagVersion MinimalCover(DagVersion version)
    {
        int[] tips = Maximal(version.Tips);
        return tips.Length == version.Tips.Length ? version : new(tips, version.Clock);
    }

    /// <summary>Last answer about two versions, by whoever asks such questions: of nested objects each asks the same.</summary>
    internal (DagVersion Start, DagVersion End, DagVersion Answer)[] LastAnswer { get; set; } = [];   // in one piece for readers on other threads

    /// <summary>Where two versions part.</summary>
    public ForkPosition Fork(DagVersion a, DagVersion b) => ForkQuery.Run(this, a, b);

    /// <summary>Minimal cover of what all the versions have in common.</summary>
    /// <exception cref="ArgumentException">There is no version.</exception>
    public DagVersion Meet(params ReadOnlySpan<DagVersion> versions)
    {
        if (versions.Length == 0) throw new ArgumentException("the meet of no version is not defined", nameof(versions));
        var meet = MinimalCover(versions[0]);
        // Of a thousand that were written side by side, the first two come to what all have in common.
        foreach (var version in versions[1..]) if (!Includes(version, meet)) meet = ForkQuery.CommonFrontier(this, meet, version);
        return meet;
    }

    /// <summary>What a version and the predecessors of an entry have in common; the version itself where these have all of it.</summary>
    internal DagVersion HistoryWithin(DagVersion version, int entry)
    {
        var below = VersionOf(PrevOf(entry));
        return Includes(below, version) ? version : Meet(version, below);
    }

    internal Chains ChainsOfGraph => _chains;

    internal TagIndex Index
    {
        get
        {
            if (_unread is not null) ReadTags();
            return _tags;
        }
    }

    internal int ChainOf(int entry) => _chainOf[entry];

    internal int PositionInChain(int entry) => _positionOf[entry];

    internal bool Includes(HistoryClock clock, int entry) => clock.Get(_chainOf[entry]) > _positionOf[entry];

    /// <summary>The clock of the entry's history, itself included.</summary>
    internal HistoryClock ClockOf(int entry) => _clocks[entry].With(_chainOf[entry], _positionOf[entry] + 1);

    /// <summary>The clock of a history joined with an entry's.</summary>
    internal HistoryClock Joined(HistoryClock clock, int entry) =>
        HistoryClock.Max(clock, _clocks[entry]).With(_chainOf[entry], _positionOf[entry] + 1);

    /// <summary>Those of the entries (ascending, distinct) that no other one reaches, ascending.</summary>
    internal int[] Maximal(ReadOnlySpan<int> entries)
    {
        if (entries.Length <= 1) return entries.ToArray();
        var maximal = new List<int>();
        var below = HistoryClock.Empty;
        // Whatever reaches an entry has a higher number, so it has been met before.
        for (int i = entries.Length - 1; i >= 0; i--)
        {
            if (Includes(below, entries[i])) continue;
            maximal.Add(entries[i]);
            if (i > 0) below = Joined(below, entries[i]);
        }
        maximal.Reverse();
        return [.. maximal];
    }

    /// <summary>Sorts entries by the ordinal order of their hashes.</summary>
    internal List<int> InHashOrder(List<int> entries)
    {
        if (entries.Count > 1) entries.Sort((x, y) => _hashes[x].CompareTo(_hashes[y]));
        return entries;
    }

    internal Position PositionOf(ReadOnlySpan<int> entries)
    {
        if (entries.Length == 0) return Position.Empty;
        if (_base is not null && entries.Contains(_baseEntry))
        {
            int stands = _baseEntry;
            return Position.Of([.. _base, .. entries.ToArray().Where(entry => entry != stands).Select(entry => _hashes[entry])]);
        }
        var hashes = new ContentHash[entries.Length];
        for (int i = 0; i < hashes.Length; i++) hashes[i] = _hashes[entries[i]];
        return Position.Of(hashes);
    }

    private static long SizeOf(HistoryClock clock) => HistoryClock.Differences(HistoryClock.Empty, clock).Sum(part => (long)part.Right);

    // Gives the entry its predecessors, clock, chain and position; answers the chain.
    private int Place(int entry, ReadOnlySpan<int> prev)
    {
        int chain = -1;
        foreach (int p in prev)
        {
            if (IsEnd(p) && (chain < 0 || _chainOf[p] < chain)) chain = _chainOf[p];
        }

        HistoryClock below;
        bool isJunction = true;
        if (prev.Length == 1)
        {
            _prev.Add(prev[0]);
            isJunction = chain < 0;
            if (!isJunction)
            {
                _clocks.AddThatOf(prev[0]);
                return Append(chain, entry, isJunction: false);
            }
            below = ClockOf(prev[0]);
        }
        else
        {
            _prev.Add(~_prevPool.Count);
            _prevPool.Add(prev.Length);
            below = HistoryClock.Empty;
            foreach (int p in prev) below = HistoryClock.Max(below, _clocks[p], _merges);
            foreach (int p in prev)
            {
                _prevPool.Add(p);
                below = below.With(_chainOf[p], _positionOf[p] + 1);
                if (chain >= 0 && _chainOf[p] != chain && IsEnd(p)) _chains.MarkIdle(_chainOf[p]);
            }
        }

        if (chain < 0) chain = _chains.Choose(below);
        _clocks.Add(below);
        return Append(chain, entry, isJunction);
    }

    private int Append(int chain, int entry, bool isJunction)
    {
        _chainOf.Add(chain);
        _positionOf.Add(_chains.Append(chain, entry, isJunction));
        return chain;
    }

    // Brought up to date when asked for: a bulk load pays for it once a chain, not once an entry.
    private HistoryClock ClockOfAll()
    {
        for (; _clockedCount < Count; _clockedCount++)
        {
            if (IsEnd(_clockedCount)) _clockOfAll = _clockOfAll.With(_chainOf[_clockedCount], _positionOf[_clockedCount] + 1);
        }
        return _clockOfAll;
    }

    private bool IsEnd(int entry) => _positionOf[entry] == _chains.LengthOf(_chainOf[entry]) - 1;
}
