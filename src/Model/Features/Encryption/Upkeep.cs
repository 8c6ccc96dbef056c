namespace Hhs.Model.Types.Sealed;

/// <summary>Background maintenance of a private object on a member's node: requests missing keys, answers key requests, and closes spent links.</summary>
/// <remarks>
/// Each entry removes the reason for writing it. So the work ends, however many nodes do it at once. Source: docs/protocol/private.md#who-lacks-a-key.
/// </remarks>
/// <param name="obj">The private object.</param>
/// <param name="contents">The object's decrypted contents on this device.</param>
/// <param name="keys">The epoch keys that this device has.</param>
/// <param name="keeper">Finds the readers that lack a key.</param>
/// <param name="writer">Builds the payloads.</param>
/// <param name="own">The secret with which this device writes.</param>
internal sealed class Upkeep(SealedObject obj, Contents contents, Keyring keys, KeyKeeper keeper, SealedWriter writer, MemberSecret own)
{
    private readonly HashSet<int> _answered = [];   // The key requests that are fully answered, by entry number.
    private DagVersion _judged = DagVersion.Empty;   // The version of rights for which the answered requests were determined.
    private DagVersion _allClosed = DagVersion.Empty;   // The latest version of rights at which no link was left to close.

    /// <summary>Yields the maintenance payloads to write, usually none. The caller must append each payload before it requests the next.</summary>
    /// <param name="on">Returns the version that the next entry is based on.</param>
    /// <param name="random">Returns 32 cryptographically random bytes.</param>
    public IEnumerable<Literal.Map> Entries(Func<DagVersion> on, Func<byte[]> random)
    {
        contents.Follow();
        if (ToClose(on()) is { Count: > 0 } closings) yield return writer.Write(null, closings, on(), random()).Payload;
        if (ToAsk(on()) is { Count: > 0 } epochs) yield return writer.Ask(epochs, on(), random());
        foreach (var (epoch, to) in ToGive(on())) yield return writer.Give(epoch, to, on(), random());
    }

    // Check after every change of rights, because a link opens again if an owner undoes its closing or the closing becomes void.
    private IReadOnlyList<Change> ToClose(DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.From.Tips.SequenceEqual(_allClosed.Tips) || judge.Of(own.Id, at) < Right.Manage) return [];
        Change[] closings = [.. new Roster(obj, at).Spent.Take(SealedEntry.ChangesMax).Select(link => new Change.Closes(link.Id))];
        if (closings.Length == 0) _allClosed = judge.From;
        return closings;
    }

    // Returns the epochs to request, without those that have an unanswered request. If an answer does not help, the device asks again a few times.
    private IReadOnlyList<ContentHash> ToAsk(DagVersion at)
    {
        var lacking = contents.Lacking;
        if (lacking.Count == 0 || obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return [];
        // Request carried epochs last, because the key of a newer epoch also gives the epochs that it carries.
        // They are still requested, since that claim can be false.
        var carried = lacking.SelectMany(epoch => obj.Within(at, SealedTags.Epoch, epoch.ToString()))
            .SelectMany(entry => obj.EntryAt(entry).Keys!.Carries?.Keys ?? []).ToHashSet();
        var open = lacking.Where(epoch => !IsAskedFor(epoch, at)).ToLookup(carried.Contains);
        return [.. (open[false].Any() ? open[false] : open[true]).Take(SealedEntry.NeedsMax)];
    }

    // Returns the requested epochs that this device has, each with all readers that lack its key.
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

    // A member that gets no new keys is never answered, so other members do not wait for that answer.
    private bool IsWaitedFor(string asker, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.Of(asker, at) < Right.Read) return false;
        return asker == own.Id || !Reader.IsBackByChance(obj, judge.DeviceOf(asker, at)?.Person ?? asker, at);
    }

    // An answer can be false, or meant for another reader. So a second request needs answers from two people, and a third from three.
    private bool IsAnswered(int entry, ContentHash epoch, DagVersion at)
    {
        int asked = obj.Within(at, SealedTags.Needed, epoch.ToString()).Count(each => each <= entry && obj.AuthorOf(each) == obj.AuthorOf(entry));
        string[] answering = Answering(entry, epoch, at);
        return answering.Contains(own.Id) || answering.Select(author => obj.JudgeFrom(at).DeviceOf(author, at)?.Person ?? author).Distinct().Count() >= asked;
    }

    // Returns the authors that answered a request and still have read access. Answers from other authors do not count.
    private string[] Answering(int entry, ContentHash epoch, DagVersion at) =>
    [
        .. obj.Within(at, SealedTags.Epoch, epoch.ToString()).Where(giving => obj.Scope.Log.Includes(obj.Scope.Log.VersionOf(giving), entry))
            .Select(obj.AuthorOf).Distinct().Where(author => obj.JudgeFrom(at).Of(author, at) >= Right.Read),
    ];

    private const int AsksMax = 4;
}
