using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Lets an <see cref="IAdditionsCheck"/> apply a run of a device's queued additions in one call, before their entries are admitted.</summary>
/// <remarks>
/// <para>
/// A run is a chain of entries with one author, each of which adds one item with a new key. So no entry's preview depends on an earlier one.
/// Its signatures are verified, and its author may write. The entries are still validated and admitted one by one, but the app is not asked again.
/// </para>
/// <para>A run gives no refusal. If it fails, its entries are checked singly, and so get the verdicts that they would have got anyway.</para>
/// </remarks>
/// <param name="target">Returns the object.</param>
/// <param name="check">The app's rules.</param>
/// <param name="queue">The queue.</param>
/// <param name="earlier">The earlier verdicts.</param>
internal sealed class AdditionRuns(Func<ReplicatedObject> target, IObjectCheck check, OfferQueue queue, EarlierVerdicts earlier)
{
    private List<OfferedEntry> _run = [];
    // The entries of the last run that has failed. They have the same hashes when their device offers them again.
    private HashSet<ContentHash> _failed = [];

    /// <summary>The number of additions that the running call has applied, or null if there is no call.</summary>
    public Task<int>? Answer { get; private set; }

    /// <summary>Calls the check, unless fewer than two additions follow each other.</summary>
    /// <param name="first">The first entry in its device's queue. It is valid, and its predecessors are in the log.</param>
    /// <param name="author">The key that has signed it.</param>
    public bool TryStart(OfferedEntry first, KeyId author)
    {
        if (check.Additions is not { } app || queue.At(first.Device, 1) is null) return false;
        var additions = FindRun(first, author);
        if (additions.Count < 2 || !(bool)new WriterMessages.MayWrite(author).Answer(target(), target().Scope.Log.FrontierVersion)) return false;
        _run = [.. additions.Select(addition => addition.Offer)];
        Answer = app.ApplyAsync(author, [.. additions.Select(addition => addition.Change)]);
        return true;
    }

    /// <summary>Marks the applied entries. Call it when <see cref="Answer"/> is complete.</summary>
    public void Finish()
    {
        var (run, applied) = (_run, Answer!.IsCompletedSuccessfully ? Answer.Result : 0);
        (_run, Answer) = ([], null);
        if (applied == 0) _failed = [.. run.Select(offer => offer.Entry.Hash)];
        foreach (var offer in run.Take(applied))
        {
            // The app has applied this addition, so it counts towards the user's quota now.
            // A modified client's entry may turn out to be invalid, and would then never be admitted and counted.
            offer.PaidBytes = offer.Entry.CanonicalText!.Length + JournalEntry.OverheadBytes;
            offer.Quota?.Add(offer.PaidBytes);
        }
    }

    private List<(OfferedEntry Offer, IProposedChange Change)> FindRun(OfferedEntry first, KeyId author)
    {
        List<(OfferedEntry Offer, IProposedChange Change)> run = [];
        HashSet<string> keys = new(StringComparer.Ordinal);
        target().Scope.Log.TryVersion(first.Entry.Header.PrevEntryHashes, out var basedOn);
        for (int bytes = 0; run.Count < EntriesMax && queue.At(first.Device, run.Count) is { } next;)
        {
            if (_failed.Contains(next.Entry.Hash) || next.Entry.CanonicalText is not { } text) break;
            if (run.Count > 0 && !Follows(next, run[^1].Offer.Entry, author)) break;
            bytes += text.Length;
            if (bytes > BytesMax || AdditionIn(next, basedOn!) is not { } change || !keys.Add(change.Key)) break;
            run.Add((next, change));
        }
        return run;
    }

    private IProposedChange? AdditionIn(OfferedEntry offer, DagVersion basedOn)
    {
        try
        {
            if (check.Preview.OfAddition(target(), offer.Entry, basedOn) is not { } proposal) return null;
            return earlier.ApplyTo(proposal, offer.Entry, offer.Device) is { NeedsCheck: true, Changes: [var change] } ? change : null;
        }
        // The entry is not validated yet. If it is valid, its own review meets the same error, and postpones it.
        catch (Exception failure) when (failure is not (JournalException or OutOfMemoryException))
        {
            return null;
        }
    }

    private bool Follows(OfferedEntry next, Entry previous, KeyId author)
    {
        var predecessors = next.Entry.Header.PrevEntryHashes;
        if (!predecessors.Equals(Position.Of([previous.Hash])) || EntryReview.AuthorOf(next.Entry) != author) return false;
        // A backlog is usually verified as it arrives, but not if it comes in small pieces, or before the permissions are loaded.
        if (next.Signature is null && queue.At(next.Device, BacklogMin - 1) is not null) next.Signature = Verify(next.Entry);
        return next.Signature?.Binding.PrevEntryHashes.Equals(predecessors) == true;
    }

    private SignatureClaim? Verify(Entry entry) =>
        target().SignatureOf((Literal.Map)entry.Payload, entry.Header.PrevEntryHashes) is { } claim && claim.IsValid() ? claim : null;

    /// <summary>The fewest queued entries of a device that count as a backlog. Fewer writes would gain little from a run.</summary>
    public const int BacklogMin = 8;

    /// <summary>The most additions in a run.</summary>
    public const int EntriesMax = 64;

    /// <summary>The most bytes in the payloads of a run. A user can exceed her quota by that much.</summary>
    public const int BytesMax = 256 * 1024;
}
