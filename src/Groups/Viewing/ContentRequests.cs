using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Answers the writes, queries and subscriptions of a group's items, as <see cref="LocalObject"/> does for other objects.</summary>
/// <remarks>
/// It answers at once, from all that the view knows. Its owner must delay the effects until that is durable, and must handle the requests
/// about members, seals and presence first. Not thread-safe.
/// </remarks>
internal sealed class ContentRequests
{
    private readonly GroupView _view;
    private readonly Action<ObjectEffect> _emit;
    private readonly ContentWriter _writer;
    private readonly ContentSubscribers _subscribers;

    /// <param name="view">The view.</param>
    /// <param name="outbox">Takes the writes.</param>
    /// <param name="emit">Gets each answer, notification and warning.</param>
    /// <param name="identity">The key that commands are given. Nothing is signed with it.</param>
    public ContentRequests(GroupView view, IOutbox outbox, Action<ObjectEffect> emit, SecretKey identity)
    {
        (_view, _emit) = (view, emit);
        _writer = new(view, outbox, identity, warning => emit(new ObjectEffect.Warn(warning)));
        _subscribers = new(view, emit, RefusalFor);
    }

    /// <inheritdoc cref="LocalObject.CallFailed"/>
    public Action<Exception>? CallFailed { get; init; }

    public bool HasSubscribers => _subscribers.Count > 0;

    /// <summary>True if a subscriber would learn of <see cref="NotifyChanged"/>.</summary>
    public bool HasWatchers => _subscribers.HasWatchers;

    /// <summary>Returns the refusal of a version that is forgotten, or is from before the process started.</summary>
    public static Reject UnknownVersion(ContentHash group) =>
        new(RejectCode.Declined, $"object {group} has no such version here: a group keeps only its latest versions. Read all of it again");

    /// <summary>Handles a request that is not wrapped in <see cref="ObjectProtocol.Awaited"/>. Returns false if it is of another kind.</summary>
    /// <remarks>After a write, call <see cref="NotifySubscribers"/>.</remarks>
    public bool TryHandle(object request, object caller)
    {
        switch (request)
        {
            case ObjectProtocol.Apply apply: Respond(caller, Write([apply.Command], apply.By)); break;
            case ObjectProtocol.ApplyAll all: Respond(caller, Write(all.Commands, all.By)); break;
            case ObjectProtocol.Ask ask: Respond(caller, Answer(ask)); break;
            case ObjectProtocol.Subscribe subscribe: _subscribers.Add(subscribe, caller); break;
            case ChangeBacklog.Pause or ChangeBacklog.Resume: _subscribers.SetPaused(caller, request is ChangeBacklog.Pause); break;
            default: return false;
        }
        return true;
    }

    /// <summary>Sends each subscriber the changes since its last notification. It is cheap if there are none.</summary>
    public void NotifySubscribers() => _subscribers.Notify();

    /// <summary>Works like <see cref="NotifySubscribers"/>, and tells those of <see cref="ObjectMessages.Something"/> that members or status changed.</summary>
    public void NotifyChanged()
    {
        _subscribers.Signal();
        _subscribers.Notify();
    }

    public void RemoveCaller(object caller) => _subscribers.Remove(caller);

    /// <summary>Ends all subscriptions. A view with the same <see cref="ShownStates"/> can resume them.</summary>
    public void End(Reject why) => _subscribers.End(new(why));

    private void Respond(object caller, object response) => _emit(new ObjectEffect.Answer(caller, response));

    private object Write(IReadOnlyList<IObjectCommand> commands, Byline? by)
    {
        if (by?.Submission is { } repeated && IsWritten(repeated)) return new ObjectProtocol.Refused(Submissions.Written);
        List<ContentHash> written = [];
        ObjectProtocol.Refused? refusal;
        try
        {
            refusal = _writer.Write(commands, written);
        }
        catch (Exception failure) when (RefusalFor(failure) is { } refused)
        {
            refusal = refused;
        }
        if (by?.Submission is { } submission && refusal is null) _view.Submissions?.Add(submission);
        return new LocalObject.WriteResult(written, written.LastOrDefault(), refusal).ToResponse(by);
    }

    private bool IsWritten(Submission submission) => _view.Submissions?.HasOtherAttempt(submission) == true;

    private object Answer(ObjectProtocol.Ask ask)
    {
        if (ask.Query is Submission submission) return new ObjectProtocol.Answered(IsWritten(submission));
        if (!_view.IsReady) return AnswerWithoutItems(ask.Query);
        if (ask.Query is HistoryMessages.GetChanges) return new ObjectProtocol.Refused(NoHistory);
        var now = _view.Show();
        var frame = ask.At is null ? now : _view.FindFrame(ask.At);
        try
        {
            if (AnswerForText(ask) is { } answer) return new ObjectProtocol.Answered(answer);
            if (frame is null && ask.At!.Count > 0) return new ObjectProtocol.Refused(UnknownVersion(_view.Id));
            return new ObjectProtocol.Answered(ask.Query switch
            {
                ObjectMessages.Since since => ChangeSince(since, frame, (frame ?? now).Log),
                GroupMapMessages.JudgeEach items => PutPlanner.JudgeEach(_view, items),
                ObjectMessages.Counting(var entries) => entries.Select(id => frame?.Settlement.VerdictOf(id)?.IsLive == true).ToArray(),
                SpaceMessages.ExplainKnown(var entry) when frame?.Log.ExplainVerdict(frame, entry) is { } explanation => explanation,
                _ => ask.Query.Answer((frame ?? now).Space, frame?.Version ?? DagVersion.Empty),
            });
        }
        catch (ArgumentException error)   // The query had a bad argument.
        {
            return new ObjectProtocol.Refused(Reject.Of(error));
        }
        catch (Exception failure) when (RefusalFor(failure) is { } refused)
        {
            return refused;
        }
    }

    // Returns null for a query that needs nothing of what the view keeps for editors.
    private object? AnswerForText(ObjectProtocol.Ask ask)
    {
        switch (ask.Query)
        {
            case GroupTextMessages.Read read when ask.At is { } shown:
                return _view.Texts.Find(read.Text, shown) is { } text ? read.AnswerFor(text) : UnknownVersion(_view.Id);
            case ObjectMessages.Since(GroupTextMessages.Changes(var place, ObjectMessages.Changes), var version) when ask.At is null:
                if (version.Count == 0) _writer.Texts.OnOpened(place);
                return (object?)_view.Texts.ChangeSince(place, version) ?? UnknownVersion(_view.Id);
            case GroupTextMessages.Open(var place):
                _writer.Texts.OnOpened(place);
                return null;
            default:
                return null;
        }
    }

    // The caller asks again from the same version, and so misses nothing once the items are here.
    private static object AnswerWithoutItems(IObjectQuery query) => query is ObjectMessages.Since(var delta, var unchanged)
        ? new ObjectProtocol.Answered(new ObjectMessages.Changed(delta is ObjectMessages.Something ? true : null, unchanged))
        : new ObjectProtocol.Refused(LocalObject.NoReadAccess);

    private object ChangeSince(ObjectMessages.Since since, ViewFrame? end, ViewLog log)
    {
        var start = _view.FindBaseline(since.Version);
        bool needsBaseline = ContentSubscribers.NeedsBaseline(since.Delta);
        if (start is null && since.Version.Count > 0 && needsBaseline) return UnknownVersion(_view.Id);
        if (end is not null && needsBaseline) _view.States.Keep(end.Position, end.Baseline.State);
        return new ObjectMessages.Changed(log.ChangeBetween(start, end, since.Delta), end?.Position ?? Position.Empty);
    }

    // Reports an exception that affects only one call. Store errors and broken invariants give null, because the group must be loaded again.
    private ObjectProtocol.Refused? RefusalFor(Exception failure)
    {
        bool needsReload = failure is JournalException or InvalidDataException or UnreachableException or OutOfMemoryException;
        if (CallFailed is null || needsReload || _writer.IsChangingOutbox) return null;
        CallFailed(failure);
        return new(new(RejectCode.InvalidOperation, $"the call failed with {failure.GetType().Name}: {failure.Message}"));
    }

    private static readonly Reject NoHistory = new(RejectCode.InvalidOperation, "a group has no earlier versions: read its feed, or the history of an item");
}
