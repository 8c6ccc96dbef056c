using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>After a refusal, finds the other bad writes among the refused entry's descendants, so that their device replays its backlog only once.</summary>
/// <remarks>
/// <para>
/// The descendants cannot be saved, because their hashes name the refused entry. So an approval here is only an assumption for the next previews,
/// and the write is checked again after its replay. A refusal is final, so it is recorded only if it cannot depend on such an assumption:
/// </para>
/// <list type="bullet">
/// <item>The app refuses the write after the assumed writes, and also without them.</item>
/// <item>The app has not read this collection, which still lacks the assumed writes.</item>
/// <item>The device's earlier writes to other collections are judged. A check can depend on them unnoticed, for example through a cache.</item>
/// </list>
/// <para>Any other write is left to a later round. The review pauses after each entry, so that other devices get their turns.</para>
/// </remarks>
internal sealed class BacklogReview
{
    private readonly IObjectCheck _check;
    private readonly EarlierVerdicts _earlier;
    private readonly BacklogCursor _cursor;
    private readonly IWriteForecast _forecast;
    private readonly Func<TimeSpan> _now;
    private readonly IEnumerator<Task?> _steps;
    private TimeSpan _lastEntryAt;
    private bool _mayLackWrites;   // True once an entry of the backlog may be saved before the current one.
    private bool _wasObjectUsed;   // True if the object has had a request since the app was last asked.
    private int _doubtfulRefusals;

    /// <summary>Starts at the entry of a finished review that has refusals.</summary>
    public BacklogReview(EntryReview root, ReplicatedObject target, IObjectCheck check, EarlierVerdicts earlier, BacklogCursor cursor, Func<TimeSpan> now)
    {
        (Root, _check, _earlier, _cursor, _now) = (root, check, earlier, cursor, now);
        _forecast = check.Preview.Forecast(target, root.Offer.Entry);
        Round = new(root.IsKeyRetired);
        Round.Add(root.Offer.Entry, root.Refusals);
        _steps = (root.IsKeyRetired ? RefuseAll() : JudgeAll()).GetEnumerator();
    }

    public EntryReview Root { get; }

    public RoundBuilder Round { get; }

    public bool IsFinished { get; private set; }

    /// <summary>True if the review waits for the device's next entry. It gives up after a short silence.</summary>
    public bool AwaitsUpload => _cursor.AwaitsUpload && _now() - _lastEntryAt < UploadTimeout;

    /// <summary>Notes a request to the object during a check. It may be the check's own read.</summary>
    public void OnRequest() => _wasObjectUsed = true;

    /// <summary>Goes on with one entry. Returns the task to wait for before the next call, or null if the device's turn has ended.</summary>
    public Task? Continue()
    {
        try
        {
            IsFinished = !_steps.MoveNext();
        }
        catch (Exception)
        {
            // The first refusal stands, and the failure concerns only a later write of the backlog. That one is judged when its device has replayed it.
            IsFinished = true;
        }
        return IsFinished ? null : _steps.Current;
    }

    private IEnumerable<Task?> RefuseAll()
    {
        while (!Round.IsFull && _cursor.MoveNext()) Round.Add(_cursor.Current, Root.Refusals);
        yield break;
    }

    private IEnumerable<Task?> JudgeAll()
    {
        if (_check.IsOncePerWrite) yield break;
        var deadline = _now() + DurationMax;
        _forecast.Preview(_cursor.Current, _cursor.MayBeUndo);
        Assume(Root.Proposal, Root.Refusals);
        // The first entry may be refused because it repeats a saved write. The later ones may then be saved too, and previews would count them twice.
        bool repeatsSavedWrites = AlreadySaved.EntryIn(Root.Refusals[0].Reason) is not null;
        while (IsWorthContinuing && _now() < deadline && !(repeatsSavedWrites && _mayLackWrites))
        {
            _lastEntryAt = _now();
            while (AwaitsUpload) yield return null;
            // Once the key is retired, a preview would refuse each write for good. Its device replays them with a new key instead.
            if (!Root.MayWrite() || !_cursor.MoveNext()) yield break;
            foreach (var answer in JudgeCurrent())
            {
                if (!answer.IsCompleted) yield return answer;
            }
            yield return null;
        }
    }

    // A refusal is doubtful if it may depend on an assumed write, and is then left to a later round.
    // If most are, each round would ask the app about the whole backlog for little gain.
    private bool IsWorthContinuing => !Round.IsFull && _doubtfulRefusals <= Round.Entries.Count;

    private IEnumerable<Task> JudgeCurrent()
    {
        if (WithEarlierVerdicts(_forecast.Preview(_cursor.Current, _cursor.MayBeUndo)) is not { } proposal || !_cursor.FollowsPrevious)
        {
            AssumeNothing();
            yield break;
        }
        var answer = AskAsync(proposal);
        yield return answer;
        var refusals = answer.GetAwaiter().GetResult();
        if (!IsReliable(proposal))
        {
            if (refusals.Count > 0) _doubtfulRefusals++;
            AssumeNothing();
            yield break;
        }
        if (refusals.Count > 0)
        {
            foreach (var second in RefuseIfConfirmed(proposal, refusals)) yield return second;
        }
        Assume(proposal, refusals);
    }

    // The app has refused this write after the backlog's earlier writes, which are only assumed to be saved. One of those can still be refused,
    // for example because another user has taken the last pen meanwhile. So the refusal counts only if it also holds without them.
    private IEnumerable<Task> RefuseIfConfirmed(ProposedWrite proposal, IReadOnlyList<ItemRefusal> refusals)
    {
        var alone = _mayLackWrites ? WithEarlierVerdicts(_forecast.PreviewAlone()) : proposal;
        bool isConfirmed = alone is not null && (alone.IsSameAs(proposal) || alone.IsEmpty);
        if (alone is not null && !isConfirmed)
        {
            var answer = AskAsync(alone);
            yield return answer;
            isConfirmed = KeysOf(answer.GetAwaiter().GetResult()).SetEquals(KeysOf(refusals)) && IsReliable(alone);
        }
        if (isConfirmed) Round.Add(_cursor.Current, refusals);
        else if (proposal.NeedsCheck) _doubtfulRefusals++;
    }

    private ProposedWrite? WithEarlierVerdicts(ProposedWrite? proposal) =>
        proposal is null ? null : _earlier.ApplyTo(proposal, _cursor.Current, Root.Offer.Device);

    private Task<IReadOnlyList<ItemRefusal>> AskAsync(ProposedWrite proposal)
    {
        _wasObjectUsed = false;
        return proposal.NeedsCheck ? _check.CheckAsync(Root.Author, proposal.Changes) : Task.FromResult(proposal.Refusals);
    }

    // Returns false if the app's last answer may rest on data that still lacks earlier writes of the device, in this collection or in another.
    private bool IsReliable(ProposedWrite asked)
    {
        if (!asked.NeedsCheck) return true;
        if (_wasObjectUsed && _mayLackWrites) return false;
        return _cursor.IsInOrder || !_check.MayReadOtherCollections;
    }

    private void Assume(ProposedWrite proposal, IReadOnlyList<ItemRefusal> refusals)
    {
        var keys = KeysOf(refusals);
        bool isTransaction = ItemTransaction.IsTransaction((Literal.Map)_cursor.Current.Payload);
        bool refusesAll = keys.Contains("") || (keys.Count > 0 && (isTransaction || proposal.Changes.All(change => keys.Contains(change.Key))));
        // If a part of the entry cannot be shown to the app, the app is not asked about the rest.
        bool isKnown = refusesAll || proposal.Refusals.Count == 0;
        _forecast.Assume(isKnown ? refusals : null);
        _mayLackWrites |= !refusesAll;
    }

    private void AssumeNothing()
    {
        _forecast.Assume(null);
        _mayLackWrites = true;
    }

    private static HashSet<string> KeysOf(IReadOnlyList<ItemRefusal> refusals) => refusals.Select(refusal => refusal.Key).ToHashSet(StringComparer.Ordinal);

    public static readonly TimeSpan UploadTimeout = TimeSpan.FromSeconds(2);

    // The device sees no progress during a review, and its entries occupy the sync's buffers.
    private static readonly TimeSpan DurationMax = TimeSpan.FromSeconds(30);
}
