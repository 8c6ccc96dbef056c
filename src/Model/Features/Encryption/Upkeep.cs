namespace Hhs.Model.Types.Sealed;

/// <summary>Upkeep of a private object by its members' nodes: keys for those who lack one, and the end of links that are spent.</summary>
/// <remarks>
/// Nothing is a reason any more once it is in the log: so it ends, however many nodes do the same. Source: docs/protocol/private.md#who-lacks-a-key.
/// </remarks>
/// <param name="obj">The object.</param>
/// <param name="contents">What it says here.</param>
/// <param name="keys">The keys that are here.</param>
/// <param name="keeper">Who has which.</param>
/// <param name="writer">Who writes the entries.</param>
/// <param name="own">Whose node it is.</param>
internal sealed class Upkeep(SealedObject obj, Contents contents, Keyring keys, KeyKeeper keeper, SealedWriter writer, MemberSecret own)
{
    private readonly HashSet<int> _answered = [];   // entries that have asked for keys
    private DagVersion _judged = DagVersion.Empty;   // by whose rights
    private DagVersion _allClosed = DagVersion.Empty;   // the rights by which no link was left to close

    /// <summary>The entries that are to be written, each before the next is made: mostly none.</summary>
    /// <param name="on">The version that the next one stands on.</param>
    /// <param name="random">32 bytes that nobody can guess.</param>
    public IEnumerable<Literal.Map> Entries(Func<DagVersion> on, Func<byte[]> random)
    {
        contents.Follow();
        if (ToClose(on()) is { Count: > 0 } closings) yield return writer.Write(null, closings, on(), random()).Payload;
        if (ToAsk(on()) is { Count: > 0 } epochs) yield return writer.Ask(epochs, on(), random());
        foreach (var (epoch, to) in ToGive(on())) yield return writer.Give(epoch, to, on(), random());
    }

    // Any change of rights can open a link again: an owner undoes its closing, or the closing becomes void.
    private IReadOnlyList<Change> ToClose(DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.From.Tips.SequenceEqual(_allClosed.Tips) || judge.Of(own.Id, at) < Right.Manage) return [];
        Change[] closings = [.. new Roster(obj, at).Spent.Take(SealedEntry.ChangesMax).Select(link => new Change.Closes(link.Id))];
        if (closings.Length == 0) _allClosed = judge.From;
        return closings;
    }

    // None for which somebody has asked who is still to be answered. Whoever lacks a key after the answer asks once more, some times.
    private IReadOnlyList<ContentHash> ToAsk(DagVersion at)
    {
        var lacking = contents.Lacking;
        if (lacking.Count == 0 || obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return [];
        // Whoever is given a key has those that it carries. Anybody can say that one carries others, so they are asked for after it.
        var carried = lacking.SelectMany(epoch => obj.Within(at, SealedTags.Epoch, epoch.ToString()))
            .SelectMany(entry => obj.EntryAt(entry).Keys!.Carries?.Keys ?? []).ToHashSet();
        var open = lacking.Where(epoch => !IsAskedFor(epoch, at)).ToLookup(carried.Contains);
        return [.. (open[false].Any() ? open[false] : open[true]).Take(SealedEntry.NeedsMax)];
    }

    // The keys that others have asked for, with all who lack them.
    private IReadOnlyList<(ContentHash Epoch, IReadOnlyList<Reader> To)> ToGive(DagVersion at)
    {
        var rights = obj.JudgeFrom(at).From;
        if (!rights.Tips.SequenceEqual(_judged.Tips)) _answered.Clear();
        _judged = rights;
        var asking = new Dictionary<ContentHash, HashSet<ContentHash>>();
        foreach (int entry in obj.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(obj.Scope.Tag(SealedTags.Needed, "").Key)))
        {
            if (_answered.Contains(entry)) continue;
            var open = obj.EntryAt(entry).Needs.Where(epoch => !IsAnswered(entry, epoch, at)).ToArray();
            if (open.Length == 0) _answered.Add(entry);
            foreach (var epoch in open.Where(epoch => keys.SeedOf(epoch) is not null))
            {
                if (!asking.TryGetValue(epoch, out var who)) asking.Add(epoch, who = []);
                who.Add(ContentHash.Parse(obj.AuthorOf(entry)));
            }
        }
        if (asking.Count == 0 || obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return [];
        var readers = Reader.At(obj, at);
        return [.. asking.Where(one => readers.Any(reader => one.Value.Contains(reader.Id)))
            .Select(one => (one.Key, keeper.WhoLacks(one.Key, one.Value, readers, at)))];
    }

    private bool IsAskedFor(ContentHash epoch, DagVersion at)
    {
        var asking = obj.Within(at, SealedTags.Needed, epoch.ToString());
        return asking.Count(entry => obj.AuthorOf(entry) == own.Id) >= AsksMax
            || asking.Any(entry => Answering(entry, epoch, at).Length == 0 && IsWaitedFor(obj.AuthorOf(entry), at));
    }

    // A member who gets nothing new is never answered, so others do not wait for that answer.
    private bool IsWaitedFor(string asker, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.Of(asker, at) < Right.Read) return false;
        return asker == own.Id || !Reader.IsBackByChance(obj, judge.DeviceOf(asker, at)?.Person ?? asker, at);
    }

    // An answer can be false, or for somebody else. So the second question wants answers by two people, the third by three.
    private bool IsAnswered(int entry, ContentHash epoch, DagVersion at)
    {
        int asked = obj.Within(at, SealedTags.Needed, epoch.ToString()).Count(each => each <= entry && obj.AuthorOf(each) == obj.AuthorOf(entry));
        string[] answering = Answering(entry, epoch, at);
        return answering.Contains(own.Id) || answering.Select(author => obj.JudgeFrom(at).DeviceOf(author, at)?.Person ?? author).Distinct().Count() >= asked;
    }

    // Those who still read: what others gave counts for nothing.
    private string[] Answering(int entry, ContentHash epoch, DagVersion at) =>
    [
        .. obj.Within(at, SealedTags.Epoch, epoch.ToString()).Where(giving => obj.Scope.Log.Includes(obj.Scope.Log.VersionOf(giving), entry))
            .Select(obj.AuthorOf).Distinct().Where(author => obj.JudgeFrom(at).Of(author, at) >= Right.Read),
    ];

    private const int AsksMax = 4;
}
