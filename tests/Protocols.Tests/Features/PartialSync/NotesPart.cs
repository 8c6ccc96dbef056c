using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Parts;

/// <summary>The notes of a range: those of the base, and those of the entries on top of it.</summary>
internal sealed class NotesPart(ContentHash id, string from, string upTo) : IPartReplica
{
    private readonly Dictionary<ContentHash, HashSet<ContentHash>> _reach = [];   // of each entry, the tips of the base that are below it
    private readonly List<Entry> _followed = [], _own = [];
    private readonly HashSet<ContentHash> _tips = [];
    private readonly List<string> _added = [];
    private IReadOnlyList<string> _notes = [];

    public ContentHash Id => id;

    public StateHead? Base { get; private set; }

    public Position Frontier => Position.Of([.. _tips]);

    public IReadOnlyList<Entry> Followed => _followed;

    public IReadOnlyList<Entry> UnconfirmedWrites => _own;

    public IReadOnlyList<WantedRange> Wanted { get; } =
        [new(Notes.Collection, IsKeyed: true, new StateRange.Keys(Encoding.UTF8.GetBytes(from), Encoding.UTF8.GetBytes(upTo)))];

    public IReadOnlyList<SnapshotRange> Held { get; private set; } = [];

    public bool HasMissingRanges => false;

    public int Since => _reach.Count;

    public IEnumerable<string> Shown => _notes.Concat(_added.Where(IsIn)).Distinct().Order(StringComparer.Ordinal);

    public bool IsIn(string note) => string.CompareOrdinal(note, from) >= 0 && string.CompareOrdinal(note, upTo) <= 0;

    public bool Contains(ContentHash entry) => _reach.ContainsKey(entry) || Base?.Tips.Contains(entry) == true;

    /// <summary>Who is not believed.</summary>
    public KeyId? Liar { get; set; }

    public bool Trusts(SignedSnapshot claim) => claim.Author.KeyId != Liar;

    /// <summary>Takes an entry if all of the base is below it.</summary>
    public bool TryAdmit(Entry entry)
    {
        if (_reach.ContainsKey(entry.Hash)) return true;
        var prev = entry.Header.PrevEntryHashes;
        if (Base is not { } stands || !prev.All(Contains)) return false;
        HashSet<ContentHash> below = [.. prev.SelectMany(each => _reach.TryGetValue(each, out var reach) ? reach : [each])];
        if (below.Count < stands.Tips.Count) return false;
        _reach.Add(entry.Hash, below);
        _followed.Add(entry);
        _tips.ExceptWith(prev);
        _tips.Add(entry.Hash);
        if ((entry.Payload as Literal.Map)?.Text("element") is { } note) _added.Add(note);
        return true;
    }

    public ContentHash Write(string note)
    {
        var entry = Entry.Make(Literal.Map.Of(("action", "add"), ("element", note)), Frontier);
        _own.Add(entry);
        return TryAdmit(entry) ? entry.Hash : throw new InvalidOperationException("a part cannot be written before it has a base");
    }

    /// <summary>Stands on another state, unless that lacks something written here.</summary>
    public bool TryMove(SignedSnapshot claim, IReadOnlyList<SnapshotRange> ranges, IReadOnlyList<ContentHash> own)
    {
        if (_own.Exists(entry => !own.Contains(entry.Hash))) return false;
        (Base, Held) = (claim.Head, ranges);
        _own.Clear();
        _followed.Clear();
        _reach.Clear();
        _added.Clear();
        _tips.Clear();
        _tips.UnionWith(Base.Tips);
        _notes = [.. ranges.Single().Items.Select(item => Encoding.UTF8.GetString(item.Key.Span))];
        return true;
    }
}
