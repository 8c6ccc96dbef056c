using Hhs.Actors.Objects;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Presents a group as a <see cref="GroupSpace"/> in memory, so that queries, transactions and subscriptions work on it.</summary>
/// <remarks>
/// <para>
/// Inputs: the calls of <see cref="IWriteObserver"/>. They judge nothing. Output: <see cref="Show"/> returns a <see cref="ViewFrame"/>,
/// which is the final state followed by the pending writes. <see cref="ContentRequests"/> answers requests from it.
/// </para>
/// <para>
/// Frames belong to a <see cref="ViewLog"/>, which the first reader creates. A log is replaced when it has grown large, or the final items
/// were replaced. The next one starts from <see cref="KnownWrites"/>. Versions are random, so that no other log can mistake them for its own.
/// </para>
/// <para>Not thread-safe.</para>
/// </remarks>
/// <param name="groupId">The id of the group.</param>
/// <param name="random">The source of the versions.</param>
/// <param name="shownStates">The states that the earlier views of this group have shown, or null if there were none.</param>
internal sealed class GroupView(ContentHash groupId, IRandomSource random, ShownStates? shownStates = null) : IWriteObserver
{
    private GroupItems? _final;
    private ViewLog? _log, _previousLog;
    private GroupIndexes? _indexes;

    public ContentHash Id => groupId;

    /// <summary>The author of a write that this device would make now, or null if it may not write.</summary>
    public RuleAuthor? OwnAuthor { get => AtPresent(field); set; }

    /// <summary>The format of the group's present chapter.</summary>
    public int Format { get; set; } = GroupLimits.Format;

    /// <summary>The device's clock, in seconds since 1970.</summary>
    public Func<long> Seconds { get; init; } = () => 0;

    /// <summary>The key id of this device's person, even if she only reads or was removed.</summary>
    public string OwnPerson { get; set; } = "";

    public string OwnDevice { get; set; } = "";

    /// <summary>Searches the group for a final write that the view has forgotten. It may be slow.</summary>
    public Func<ContentHash, (GroupWrite, SettledVerdict)?>? FindFinal { get; set; }

    /// <summary>Finds the verdict on a final write of this device quickly, even if the group no longer has that write.</summary>
    public Func<ContentHash, OwnVerdict?>? FindOwnVerdict { get; set; }

    /// <summary>Returns the command that takes own writes back, or null if the group no longer has one of them.</summary>
    public Func<IReadOnlyList<ContentHash>, IObjectCommand?>? FindUndo { get; set; }

    /// <summary>Gets each write that becomes pending or final, or leaves the pending writes or the review. Null stands for all writes.</summary>
    public Action<ContentHash?>? OnFateChanged { get; set; }

    /// <inheritdoc cref="GroupSpace.OnIndexSorted"/>
    public Action<long>? OnIndexSorted { get; set; }

    /// <summary>Gets each write that becomes pending or final.</summary>
    public Action<GroupWrite>? OnWrite { get; set; }

    /// <summary>Gets the items of each <see cref="Reset"/>.</summary>
    public Action<GroupItems>? OnReset { get; set; }

    /// <summary>The indexes that queries have built, for <see cref="ItemsSnapshot.Save"/>.</summary>
    public IMapIndexSource? Indexes => _indexes;

    /// <summary>True after the first <see cref="Reset"/>.</summary>
    public bool IsReady => _final is not null;

    /// <summary>The final items with the pending writes applied. The view must be ready.</summary>
    public GroupItems Shown => Writes.HasPending ? Show().Items : Final;

    /// <summary>The version that queries see. It is empty until the view is ready. Reading it judges the pending writes.</summary>
    public Position Version => IsReady ? Show().Position : Position.Empty;

    /// <summary>Grows whenever something may have changed for a reader.</summary>
    public long ChangeCount { get; private set; }

    public KnownWrites Writes { get; } = new();

    public ShownStates States { get; } = shownStates ?? new();

    public TextVersions Texts => field ??= new(this);

    /// <summary>Null if the view has no store.</summary>
    public EditMarks? Marks { get; set; }

    /// <summary>Null in a view without a store.</summary>
    public Submissions? Submissions { get; set; }

    public TextUndoList TextUndo { get; } = new();

    /// <summary>The last write, if an editor has made it and nothing has changed since.</summary>
    public UnsentTyping? Typing { get; set; }

    public TextIds TextIds { get; } = new(random);

    public GroupItems Final => _final ?? throw new InvalidOperationException("the view has no items yet");

    /// <summary>Returns the present frame. The view must be ready.</summary>
    public ViewFrame Show() => (_log ??= NewLog()).Show();

    /// <summary>Gives the author of a pending write the time of this device, because the write has no seal yet.</summary>
    public RuleAuthor? AtPresent(RuleAuthor? author) => author is { Now: null } && Format > GroupLimits.FirstFormat ? author with { Now = Seconds() } : author;

    /// <summary>Returns a recent frame by its version, or null if it is forgotten or unknown.</summary>
    public ViewFrame? FindFrame(Position version) => _log?.FindFrame(version) ?? _previousLog?.FindFrame(version);

    /// <summary>Returns all that is still known about a version, or null if that is not enough to tell the changes since.</summary>
    public Baseline? FindBaseline(Position version) =>
        FindFrame(version)?.Baseline ?? (States.Find(version) is { } state ? new(version, state, null) : null);

    /// <summary>Returns a random hash, for a version that no frame has.</summary>
    public ContentHash NewVersion()
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        random.Fill(digest);
        return ContentHash.FromDigest(digest);
    }

    /// <summary>Continues with items that equal the final ones, such as those of a snapshot.</summary>
    public void Rebase(GroupItems equalFinal)
    {
        _final = equalFinal;
        DropLog();
    }

    public void Reset(GroupItems final)
    {
        ChangeCount++;
        Typing = null;
        Writes.Reset();
        Rebase(final);
        OnFateChanged?.Invoke(null);
        OnReset?.Invoke(final);
    }

    /// <summary>Lets go of the writes and items from before an erasure. The view must be ready.</summary>
    public void Forget()
    {
        Writes.Forget();
        States.Forget(Final);
        Reset(Final);
        (_previousLog, _indexes) = (null, null);
        Texts.Forget();
        TextUndo.Clear();
    }

    public void AddPending(GroupWrite write)
    {
        BeginChange(write.Id, getsNewFate: true);
        OnWrite?.Invoke(write);
        if (Writes.AddPending(write) is { } known) _log?.AddPending(known);
    }

    public void RemovePending(ContentHash id)
    {
        BeginChange(id, getsNewFate: false);
        if (Writes.RemovePending(id) is not null) _log?.RemovePending(id);
    }

    public void AddFinal(GroupWrite write, SettledVerdict verdict, GroupItems after)
    {
        // The group reads a chapter again after a start, but a write in the review keeps its reason, unless it counts after all.
        if (Writes.FindInReview(write.Id) is not null)
        {
            if (!verdict.IsLive) return;
            RemoveFromReview(write.Id);
        }
        BeginChange(write.Id, getsNewFate: true);
        OnWrite?.Invoke(write);
        _final = after;
        var known = Writes.AddFinal(write, verdict);
        _log?.AddFinal(known);
    }

    public void AddToReview(GroupWrite write, SettledReason reason)
    {
        var verdict = new SettledVerdict(write.Transaction.Text("onConflict") == "review" ? Fate.Pending : Fate.Void, reason);
        if (Writes.FindInReview(write.Id) is { } listed)
        {
            listed.Write = write;
            ReplaceVerdict(listed, verdict);
            return;
        }
        var judged = Writes.FindWithVerdict(write.Id, verdict);
        BeginChange(write.Id, getsNewFate: judged is null);
        var known = judged ?? Writes.AddFinal(write, verdict);
        Writes.AddToReview(known);
        if (judged is null) _log?.AddFinal(known);
        else _log?.UpdateReview(known);
    }

    public void RemoveFromReview(ContentHash id)
    {
        BeginChange(id, getsNewFate: false);
        if (Writes.RemoveFromReview(id) is { } known) _log?.UpdateReview(known);
    }

    private void ReplaceVerdict(KnownWrite known, SettledVerdict verdict)
    {
        ChangeCount++;
        OnFateChanged?.Invoke(known.Write.Id);
        known.Verdict = verdict;
        DropLog();
    }

    // A log that has just been read is renewed at once, so that its readers also learn the verdicts of the next changes.
    private void BeginChange(ContentHash write, bool getsNewFate)
    {
        ChangeCount++;
        Typing = null;
        OnFateChanged?.Invoke(write);
        if (_log is not { } log) return;
        long weightMax = LogWeightMax + ((long)ViewLog.WriteWeight * Writes.Count);
        if (log.Weight > weightMax && log.IsShown)
        {
            DropLog();
            _log = NewLog();
        }
        if (_log!.Weight > 2 * weightMax || (getsNewFate && _log.IsFinal(write))) DropLog();
    }

    private void DropLog()
    {
        if (_log is { WasShown: true }) _previousLog = _log;
        _log = null;
    }

    private ViewLog NewLog()
    {
        var log = new ViewLog(this, random);
        log.Space.OnIndexSorted = rows => OnIndexSorted?.Invoke(rows);
        _indexes ??= new(log.Space);
        _indexes.MoveTo(log.Space);
        return log;
    }

    private const int LogWeightMax = 4 << 20;   // About 5,000 small writes.
}
